package io.muster.mvcc.backend;

import java.util.List;
import java.util.function.BooleanSupplier;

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
    default void awaitOpenViews() {}

    long diskBytes();

    @Override
    void close();
}
