package io.muster.dist;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/// Polls with growing pauses, for probes that start a process. Back to back, they would take the CPU from what they
/// wait for.
final class SlowPoll {
    /// On a busy host, locksmithd backs off for minutes.
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private static final Duration STEP = Duration.ofMillis(250);
    private static final int MAX_STEPS = 10;

    private SlowPoll() {}

    /// The first result of `probe` that satisfies `wanted`.
    ///
    /// @throws org.awaitility.core.ConditionTimeoutException with the last result
    static <T> T await(String what, Callable<T> probe, Predicate<T> wanted) {
        return Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, _) -> STEP.multipliedBy(Math.min(count, MAX_STEPS)))
                .atMost(LIMIT)
                .until(probe, wanted);
    }
}
