package io.muster.member.v3;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The size and age of the committed entries that wait for the v3 store. May be used from any thread.
public final class ApplyBacklog {
    private record Queued(long weight, long nanos, long clockNanos) {}

    private final LongSupplier nanoTime;
    private final ApplyClock clock;
    private final Queue<Queued> queued = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();

    public ApplyBacklog(LongSupplier nanoTime, ApplyClock clock) {
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    public void add(V3Entry entry) {
        long weight = entry.weight();
        bytes.addAndGet(weight);
        queued.add(new Queued(weight, nanoTime.getAsLong(), clock.nanos()));
    }

    public void removeOldest() {
        bytes.addAndGet(-queued.remove().weight);
    }

    /// Roughly the bytes of the entries.
    public long bytes() {
        return bytes.get();
    }

    /// How long the oldest entry has waited.
    public Duration delay() {
        Queued oldest = queued.peek();
        return oldest == null ? Duration.ZERO : Duration.ofNanos(nanoTime.getAsLong() - oldest.nanos);
    }

    /// The part of [#delay] that the work of large entries does not explain.
    public Duration slowness() {
        Queued oldest = queued.peek();
        return oldest == null ? Duration.ZERO : Duration.ofNanos(clock.nanos() - oldest.clockNanos);
    }
}
