package io.muster.consensus;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time that the engine's thread waits for the disk. That thread starts and ends the wait; any thread
/// may read it.
final class DiskWait {
    /// The wait from which a disk is reported as slow.
    static final Duration SLOW = Duration.ofSeconds(1);

    /// How long a wait counts after its end.
    static final Duration RECENT = Duration.ofSeconds(10);

    private static final int FSYNCS_KEPT = 5;
    private static final Logger LOG = LoggerFactory.getLogger(DiskWait.class);

    private final EngineClock clock;
    private final LongSupplier nanoTime;
    private volatile boolean waiting;
    private volatile long sinceNanos;
    private volatile long lastSlowNanos;
    private volatile long lastSlowEnd;
    private final Deque<Wait> fsyncs = new ArrayDeque<>();

    private record Wait(long nanos, long endNanos) {}

    /// @param clock the clock to stop while the disk keeps the thread from receiving heartbeats, so that
    ///     other members do not seem silent
    /// @param nanoTime a monotonic clock in nanoseconds
    DiskWait(EngineClock clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.lastSlowEnd = nanoTime.getAsLong() - RECENT.toNanos();
    }

    void begin() {
        sinceNanos = nanoTime.getAsLong();
        waiting = true;
    }

    /// @param syncs the number of fsyncs during the wait
    void end(long syncs) {
        long now = nanoTime.getAsLong();
        long waited = now - sinceNanos;
        if (waited > clock.heartbeatNanos()) {
            clock.skip(waited);
        }
        if (waited > SLOW.toNanos()) {
            lastSlowNanos = waited;
            lastSlowEnd = now;
            LOG.warn("the disk was slow: writing to the log took {} ms", waited / 1_000_000);
        }
        if (syncs > 0) {
            if (fsyncs.size() == FSYNCS_KEPT) {
                fsyncs.removeFirst();
            }
            fsyncs.add(new Wait(waited / syncs, now));
        }
        waiting = false;
    }

    /// The length of the last fsync; zero unless it was recent. For the engine's thread, as are the next two.
    Duration lastFsync() {
        return Duration.ofNanos(fsyncs.isEmpty() || !isRecent(fsyncs.getLast()) ? 0 : fsyncs.getLast().nanos);
    }

    /// The time since the last fsync; at least [#RECENT] if there was none.
    Duration sinceFsync() {
        return fsyncs.isEmpty() ? RECENT : Duration.ofNanos(nanoTime.getAsLong() - fsyncs.getLast().endNanos);
    }

    /// The length that the last fsync and most of the last few have reached, so one outlier does not count.
    Duration usualFsync() {
        long median = fsyncs.stream()
                .filter(this::isRecent)
                .map(Wait::nanos)
                .sorted(Comparator.reverseOrder())
                .skip(FSYNCS_KEPT / 2)
                .findFirst()
                .orElse(0L);
        return Duration.ofNanos(Math.min(median, lastFsync().toNanos()));
    }

    private boolean isRecent(Wait fsync) {
        return nanoTime.getAsLong() - fsync.endNanos < RECENT.toNanos();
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
        boolean recent = nanoTime.getAsLong() - lastSlowEnd < RECENT.toNanos();
        return recent ? Duration.ofNanos(lastSlowNanos) : Duration.ZERO;
    }
}
