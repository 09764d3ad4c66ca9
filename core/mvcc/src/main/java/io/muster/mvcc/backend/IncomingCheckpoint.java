package io.muster.mvcc.backend;

/// The files of another member's [Checkpoint], while its bytes arrive in order. For one thread at a time.
public interface IncomingCheckpoint {
    /// The number of bytes so far, including those that were durable before a restart.
    long length();

    /// Adds the next bytes.
    ///
    /// @throws DamagedStoreException if the bytes are not those of a checkpoint
    void append(byte[] bytes, int offset, int count);

    /// Opens the complete files for reading. The caller closes the result.
    Backend open();

    /// Durably marks the files as complete and verified, for [BackendDirectory#install].
    void accept();
}
