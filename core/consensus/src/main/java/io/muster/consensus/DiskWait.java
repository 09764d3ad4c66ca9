package io.muster.consensus;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time that the engine's thread waits for the disk. That thread starts and ends the wait; any thread
/// may read it.
final class DiskWait {
    /// The wait from which a disk is reported as slow.
    static final Duration SLOW = Duration.ofSeconds(1);

    // The time for which a slow disk is still reported after the wait.
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(10).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(DiskWait.class);

    private final EngineClock clock;
    private final long heldNanosMax;
    private final LongSupplier nanoTime;
    private volatile boolean waiting;
    private volatile long sinceNanos;
    private volatile long lastSlowNanos;
    private volatile long lastSlowEnd;

    /// @param clock the clock to stop while the disk keeps the thread from receiving heartbeats, so that
    ///     other members do not seem silent
    /// @param heldMax the longest time for which the clock stops
    /// @param nanoTime a monotonic clock in nanoseconds
    DiskWait(EngineClock clock, Duration heldMax, LongSupplier nanoTime) {
        this.clock = clock;
        this.heldNanosMax = heldMax.toNanos();
        this.nanoTime = nanoTime;
        this.lastSlowEnd = nanoTime.getAsLong() - REMEMBERED_NANOS;
    }

    void begin() {
        sinceNanos = nanoTime.getAsLong();
        waiting = true;
    }

    void end() {
        long now = nanoTime.getAsLong();
        long waited = now - sinceNanos;
        if (waited > clock.heartbeatNanos()) {
            clock.skip(Math.min(waited, heldNanosMax));
        }
        if (waited > SLOW.toNanos()) {
            lastSlowNanos = waited;
            lastSlowEnd = now;
            LOG.warn("the disk was slow: writing to the log took {} ms", waited / 1_000_000);
        }
        waiting = false;
    }

    /// The length of the present wait; zero when there is none.
    Duration current() {
        long since = sinceNanos;
        return waiting ? Duration.ofNanos(nanoTime.getAsLong() - since) : Duration.ZERO;
    }

    /// The length of the present or a recent wait, if the disk was slow; otherwise zero.
    Duration slow() {
        Duration now = current();
        if (now.compareTo(SLOW) > 0) {
            return now;
        }
        boolean recent = nanoTime.getAsLong() - lastSlowEnd < REMEMBERED_NANOS;
        return recent ? Duration.ofNanos(lastSlowNanos) : Duration.ZERO;
    }
}
