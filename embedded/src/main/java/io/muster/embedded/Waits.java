package io.muster.embedded;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Waiting on the caller's thread.
final class Waits {
    private static final Duration POLL = Duration.ofMillis(2);

    private Waits() {}

    /// Polls until there is a result.
    ///
    /// @param failure the message after the timeout
    static <T> T until(Duration timeout, Supplier<Optional<T>> attempt, Supplier<String> failure) {
        long start = System.nanoTime();
        while (true) {
            Optional<T> result = attempt.get();
            if (result.isPresent()) {
                return result.get();
            }
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) > 0) {
                throw new MusterException("timeout after " + timeout.toMillis() + " ms: " + failure.get());
            }
            try {
                Thread.sleep(POLL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MusterException("interrupted while waiting for the cluster", e);
            }
        }
    }
}
