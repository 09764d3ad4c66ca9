package io.muster.testing;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/// Polls, in the calling thread, until another thread or process reaches a state.
public final class Eventually {
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(60);

    // Frequent requests take the CPU from the servers that a test waits for. Benchmarks need the short interval.
    private static final int MAX_INTERVALS = Boolean.getBoolean("muster.poll.backoff") ? 8 : 1;

    private Eventually() {}

    /// The failure of a condition that can no longer become true.
    public static final class Hopeless extends IllegalStateException {
        private static final long serialVersionUID = 1;

        public Hopeless(String reason) {
            super(reason);
        }
    }

    /// Awaitility, set up to poll in the calling thread for up to a minute. Exceptions end the wait.
    public static ConditionFactory polling(String what, Duration interval) {
        return Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(interval)
                .atMost(DEFAULT_LIMIT);
    }

    /// The first result of `question` that satisfies `wanted`, polled until `limit`. Any exception except
    /// [Hopeless] counts as "not yet".
    ///
    /// @throws IllegalStateException after the limit, with the awaited state and the last result
    public static <T> T await(String what, Duration limit, Callable<T> question, Predicate<T> wanted) {
        AtomicReference<T> result = new AtomicReference<>();
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        try {
            polling(what, INTERVAL)
                    .pollInterval((count, _) -> INTERVAL.multipliedBy(Math.min(count, MAX_INTERVALS)))
                    // Awaitility rejects a limit of zero, and a caller may pass what remains of a deadline.
                    .atMost(limit.compareTo(INTERVAL) < 0 ? INTERVAL : limit)
                    .until(() -> {
                        // Awaitility sleeps uninterruptibly.
                        if (Thread.interrupted()) {
                            throw new InterruptedException();
                        }
                        try {
                            failure.set(null);
                            T current = question.call();
                            result.set(current);
                            return wanted.test(current);
                        } catch (Hopeless | InterruptedException e) {
                            throw e;
                        } catch (Exception e) {
                            failure.set(e);
                            return false;
                        }
                    });
            return Objects.requireNonNull(result.get());
        } catch (ConditionTimeoutException e) {
            Exception cause = failure.get();
            throw new IllegalStateException(
                    "waited " + limit.toSeconds() + " s in vain for " + what + "; last: "
                            + (cause == null ? result.get() : cause),
                    cause == null ? e : cause);
        } catch (Exception e) {
            // Awaitility throws InterruptedException without declaring it.
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + what, e);
            }
            throw e;
        }
    }

    /// Waits until `condition` holds.
    ///
    /// @throws IllegalStateException after the limit
    public static void await(String what, Duration limit, Callable<Boolean> condition) {
        await(what, limit, condition, holds -> holds);
    }

    /// Waits until `condition` holds, long enough for a busy machine.
    ///
    /// @throws IllegalStateException after a minute
    public static void await(String what, Callable<Boolean> condition) {
        await(what, DEFAULT_LIMIT, condition);
    }
}
