package io.muster.member.v3;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Measures how long the v3 store keeps others waiting. It stands still while the store advances through a large entry,
/// which takes long on every member and is no sign of a fault. May be used from any thread.
public final class ApplyClock {
    // Many times what a step takes, even on a busy machine.
    private static final long STEP_NANOS = Duration.ofMillis(100).toNanos();
    // So that a store that hangs in a large entry is noticed.
    private static final long MAX_AHEAD_NANOS = Duration.ofSeconds(3).toNanos();

    private final LongSupplier nanoTime;
    private long readAt;
    private long elapsed;

    /// How much longer the clock stands still.
    private long allowance;

    public ApplyClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.readAt = nanoTime.getAsLong();
    }

    public synchronized long nanos() {
        advance();
        return elapsed;
    }

    /// The store has made another step in its current entry, of about a thousand rows.
    public synchronized void progressed() {
        advance();
        allowance = Math.min(MAX_AHEAD_NANOS, allowance + STEP_NANOS);
    }

    public synchronized boolean standsStill() {
        advance();
        return allowance > 0;
    }

    public synchronized void entryEnded() {
        advance();
        allowance = 0;
    }

    private void advance() {
        long now = nanoTime.getAsLong();
        long excused = Math.min(allowance, now - readAt);
        elapsed += now - readAt - excused;
        allowance -= excused;
        readAt = now;
    }
}
