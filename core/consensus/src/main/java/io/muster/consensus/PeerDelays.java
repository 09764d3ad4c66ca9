package io.muster.consensus;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// The delays that other members have reported for their WAL or their v3 store. A healthy member reports nothing.
/// Thread-safe.
final class PeerDelays {
    /// How long a report counts. Longer than [DiskWait#RECENT], so that a leader forgets its own part of a common
    /// delay first.
    static final Duration MEMORY = DiskWait.RECENT.plusSeconds(5);

    /// A member is faster than another only by this factor, so that similar disks never take turns.
    static final int MARGIN = 4;

    private final LongSupplier nanoTime;
    private final Map<Long, Reports> reports = new HashMap<>();

    private record Reports(Duration longest, long longestNanos, long lastNanos) {}

    PeerDelays(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void reported(long member, Duration delay) {
        long now = nanoTime.getAsLong();
        reports.values().removeIf(old -> now - old.lastNanos > MEMORY.toNanos());
        reports.merge(
                member,
                new Reports(delay, now, now),
                (old, latest) -> old.longest.compareTo(delay) > 0 && now - old.longestNanos < MEMORY.toNanos()
                        ? new Reports(old.longest, old.longestNanos, now)
                        : latest);
    }

    /// Whether a member is clearly faster than `delay`, or has reported nothing within `period`.
    synchronized boolean isFaster(long member, Duration delay, Duration period) {
        Reports known = reports.get(member);
        return known == null
                || nanoTime.getAsLong() - known.lastNanos > period.toNanos()
                || known.longest.multipliedBy(MARGIN).compareTo(delay) <= 0;
    }
}
