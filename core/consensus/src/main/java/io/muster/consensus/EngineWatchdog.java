package io.muster.consensus;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures how long the engine's thread has made no progress. Waiting for the disk and working on a snapshot count
/// as progress, because a restart would not help with either.
///
/// It counts checks instead of reading a clock, so a pause of the whole process is not a stall.
public final class EngineWatchdog {
    private final AtomicInteger excuses = new AtomicInteger();
    private volatile boolean progressed;
    private volatile Duration stall = Duration.ZERO;

    void progressed() {
        progressed = true;
    }

    /// Runs work that may take any time, and counts its end as progress.
    public void excuse(Runnable work) {
        excuses.incrementAndGet();
        try {
            work.run();
        } finally {
            progressed();
            excuses.decrementAndGet();
        }
    }

    /// Call at this interval, from one thread other than the engine's.
    void check(Duration interval, boolean waitsForLog) {
        Duration before = stall;
        if (waitsForLog || excuses.get() > 0 || progressed) {
            progressed = false;
            stall = Duration.ZERO;
        } else {
            stall = before.plus(interval);
        }
    }

    public Duration stall() {
        return stall;
    }
}
