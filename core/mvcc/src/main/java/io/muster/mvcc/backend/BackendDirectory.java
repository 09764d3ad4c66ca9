package io.muster.mvcc.backend;

/// Where a member keeps its [Backend], and the one that it receives to replace it. It owns both: close the directory,
/// not its backends. Any thread may call it. An I/O error is an `UncheckedIOException`.
public interface BackendDirectory extends AutoCloseable {
    /// A backend that is being filled. A crash before [#commit] discards it.
    interface Staging extends AutoCloseable {
        Backend backend();

        /// Flushes the backend and makes it the current one, atomically and durably. The previous one is closed and
        /// deleted.
        void commit();

        /// Deletes the backend, unless it was committed.
        @Override
        void close();
    }

    /// Opens the current backend, which is empty at first. It is the same object until it is replaced or discarded.
    Backend current();

    /// Starts an empty backend. An earlier one that was not committed is closed and deleted.
    Staging stage();

    /// Flushes the current backend and takes a checkpoint of it. Call between writes.
    Checkpoint checkpoint();

    /// Continues to receive this checkpoint, also after a restart, or begins it. Any other is deleted.
    ///
    /// @param appliedIndex the last entry in it
    /// @param id tells checkpoints of the same entry apart
    IncomingCheckpoint receive(long appliedIndex, long id);

    /// Whether a checkpoint with this last entry was [accepted][IncomingCheckpoint#accept], and not yet installed.
    boolean hasReceived(long appliedIndex);

    /// Makes that checkpoint the current backend, atomically and durably. The previous one is closed and deleted.
    Backend install(long appliedIndex);

    /// Deletes what was received and not installed.
    void discardIncoming();

    /// Closes and deletes all backends, atomically and durably. The next [#current] is empty.
    void discard();

    @Override
    void close();
}
