package io.muster.consensus;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.LongSupplier;

/// The engine's clock, on which one second is one heartbeat interval.
///
/// MicroRaft counts heartbeats and their timeout in whole seconds, but etcd's heartbeat interval is 100 ms.
/// So the engine gets a faster clock, and all its delays are divided by the same factor. With a heartbeat
/// interval of 100 ms, an engine second takes 100 ms. The clock starts with the member and does not follow
/// the wall clock, which may be set back. It can skip time in which the member could not receive heartbeats,
/// see [DiskWait].
final class EngineClock extends Clock {
    private static final long NANOS_A_SECOND = 1_000_000_000L;

    private final long heartbeatNanos;
    private final LongSupplier nanoTime;
    private long start;
    private boolean stopped;
    private long stoppedOrResumedAt;

    /// @param nanoTime a monotonic clock in nanoseconds
    EngineClock(Duration heartbeat, LongSupplier nanoTime) {
        this.heartbeatNanos = heartbeat.toNanos();
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
        this.stoppedOrResumedAt = start;
    }

    long heartbeatNanos() {
        return heartbeatNanos;
    }

    /// Skips time that has passed, but none that [#stop] has covered.
    synchronized void skip(long realNanos) {
        if (!stopped) {
            start += Math.min(realNanos, nanoTime.getAsLong() - stoppedOrResumedAt);
        }
    }

    /// Stops the clock until [#resume].
    synchronized void stop() {
        stopped = true;
        stoppedOrResumedAt = nanoTime.getAsLong();
    }

    /// How long the clock has been stopped; 0 while it runs.
    synchronized long stoppedNanos() {
        return stopped ? nanoTime.getAsLong() - stoppedOrResumedAt : 0;
    }

    synchronized void resume() {
        long now = nanoTime.getAsLong();
        start += now - stoppedOrResumedAt;
        stoppedOrResumedAt = now;
        stopped = false;
    }

    /// Converts an engine delay to real time.
    long realNanos(long engineNanos) {
        long seconds = engineNanos / NANOS_A_SECOND;
        long micros = engineNanos % NANOS_A_SECOND / 1000;
        return seconds * heartbeatNanos + micros * (heartbeatNanos / 1000) / 1000;
    }

    /// Converts a duration to engine milliseconds, rounded up.
    long engineMillis(Duration real) {
        return Math.ceilDiv(real.toNanos() * 1000, heartbeatNanos);
    }

    /// Converts a duration to engine seconds, rounded up.
    long engineSeconds(Duration real) {
        return Math.ceilDiv(real.toNanos(), heartbeatNanos);
    }

    // Starts far from zero, because the engine uses the time 0 for "never" and compares it with the present
    // time.
    @Override
    public synchronized long millis() {
        long elapsed = (stopped ? stoppedOrResumedAt : nanoTime.getAsLong()) - start;
        return 1_000_000_000L + elapsed / heartbeatNanos * 1000 + elapsed % heartbeatNanos * 1000 / heartbeatNanos;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return Clock.fixed(instant(), zone);
    }
}
