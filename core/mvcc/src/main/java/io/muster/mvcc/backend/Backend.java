package io.muster.mvcc.backend;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/// Sorted tables without a write-ahead log: after a crash they hold a prefix of the writes, up to the last [#flush] at
/// least. Reads may come from any thread, writes from one thread at a time. An I/O error is an `UncheckedIOException`.
public interface Backend extends TableReader, AutoCloseable {
    /// The tables at one moment.
    interface View extends TableReader, AutoCloseable {
        @Override
        void close();
    }

    View view();

    /// Makes all of the changes or none. It may block while the disk catches up.
    void write(List<Mutation> mutations);

    /// Returns once all earlier writes are durable. May be called from any thread.
    void flush();

    /// A hint that writes have paused. The backend may start a flush, which shortens the replay after a crash.
    default void idle() {}

    /// Frees the disk space of deleted rows, while reads and writes continue. May be called from any thread.
    void reclaimSpace();

    /// Like [#reclaimSpace], but slower, and may leave garbage that is not worth its cost.
    ///
    /// @param superseded whether to end early, because another pass is waiting
    default void reclaimMostSpace(BooleanSupplier superseded) {
        reclaimSpace();
    }

    /// Waits for the end of the open views that may keep deleted rows on disk. The caller must have none.
    ///
    /// @param giveUp whether to end the wait early
    default void awaitOpenViews(BooleanSupplier giveUp) {}

    /// The number of open views, for monitoring; 0 if the backend does not count them.
    default long openViews() {
        return 0;
    }

    /// Reads all files of the store from disk and compares their checksums, while reads and writes continue. It keeps
    /// no file from being deleted, except the one that it is reading. May be called from any thread, but not while
    /// another process writes the store.
    ///
    /// @param afterBytes gets the size of each piece that was read, at most 1 MiB. No lock is held, so it may
    ///     sleep to limit the rate, or throw to end the pass.
    /// @throws DamagedStoreException with the name of the first damaged or missing file
    /// @throws BackendClosedException if the backend is closed or replaced before the end
    default void verify(LongConsumer afterBytes) {}

    long diskBytes();

    @Override
    void close();
}
