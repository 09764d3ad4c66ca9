package io.muster.api.v3.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// The threads that may wait for the disk. A task of [#execute] must be short, because nothing can hold it back.
@FunctionalInterface
public interface Readers extends Executor {
    /// Runs a query that a client waits for. Once it has done much work, it gives way to shorter ones: any call of
    /// [#worked] may then wait, or throw so that the query starts again later.
    default <T> CompletableFuture<T> query(Supplier<T> query) {
        return CompletableFuture.supplyAsync(query, this);
    }

    /// Counts work of the calling thread's query, in rows. Does nothing for other tasks.
    default void worked(int rows) {}
}
