package io.muster.dist;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs independent steps at the same time. Waits for all of them, then throws the first failure.
final class Concurrently {
    private Concurrently() {}

    static void run(Runnable... steps) {
        forEach(List.of(steps), Runnable::run);
    }

    static <T> void forEach(List<T> items, Consumer<T> step) {
        map(items, item -> {
            step.accept(item);
            return item;
        });
    }

    /// The results, in the order of the items.
    static <T, R> List<R> map(List<T> items, Function<T, R> step) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<CompletableFuture<R>> results = items.stream()
                    .map(item -> CompletableFuture.supplyAsync(() -> step.apply(item), threads))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            if (e.getCause() instanceof AssertionError failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
