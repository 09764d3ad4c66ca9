package io.muster.bench.chaos;

import java.time.Duration;
import java.util.OptionalLong;

/// The pauses of all clients. At full speed, the clients occupy two cores, which delays the restart of a member.
final class Pace {
    private static final int EXTRA_MILLIS = 300;

    private volatile OptionalLong slowFromNanos = OptionalLong.empty();

    /// Returns to full speed for this long. Without a call, clients never slow down.
    void slowDownAfter(Duration delay) {
        slowFromNanos = OptionalLong.of(System.nanoTime() + delay.toNanos());
    }

    /// @param millis the pause at full speed
    void pause(int millis) throws InterruptedException {
        long now = System.nanoTime();
        Thread.sleep(now - slowFromNanos.orElse(now) > 0 ? millis + EXTRA_MILLIS : millis);
    }
}
