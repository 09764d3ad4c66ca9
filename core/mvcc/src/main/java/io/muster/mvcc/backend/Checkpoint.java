package io.muster.mvcc.backend;

/// A backend's files at one moment, as a sequence of bytes from which an [IncomingCheckpoint] rebuilds them. It does
/// not survive its directory. For one thread at a time.
public interface Checkpoint extends AutoCloseable {
    long length();

    /// The bytes are not checked.
    ///
    /// @throws DamagedStoreException if a file is missing, truncated or unreadable
    byte[] read(long offset, int length);

    /// Opens the files for reading. The caller closes the result.
    Backend open();

    /// Deletes the checkpoint.
    @Override
    void close();
}
