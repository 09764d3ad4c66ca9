package io.muster.fleetd;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Asks again until a condition holds, for at most half a minute.
final class Eventually {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private Eventually() {}

    static void holds(String what, Callable<Boolean> condition) {
        Instant end = Instant.now().plus(LIMIT);
        Exception last = null;
        while (Instant.now().isBefore(end)) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (Exception e) {
                last = e;
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        throw failure(what, last);
    }

    private static AssertionError failure(String what, @Nullable Exception last) {
        return new AssertionError("not within " + LIMIT + ": " + what, last);
    }
}
