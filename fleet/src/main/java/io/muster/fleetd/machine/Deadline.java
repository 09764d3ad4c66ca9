package io.muster.fleetd.machine;

import java.time.Duration;

/// A moment that stays where it is when somebody sets the clock.
public record Deadline(long nanos) {
    /// The moment after some time from now on.
    public static Deadline in(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    public boolean isPast() {
        return System.nanoTime() - nanos >= 0;
    }
}
