package io.muster.keyspace.server.succession;

import io.muster.member.replica.RequestGate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds requests back after the process or its machine has stood still, until the member has looked for a successor.
/// A gap is the time since the last tick of the [HeartbeatJob]. Each request reads the clocks itself, because it may
/// wake before that job. Thread-safe.
///
/// Some hypervisors stop the monotonic clock during a suspension, and others the wall clock, so a gap on either counts.
final class WakeGate implements RequestGate {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatJob.class);
    // A cluster keeps serving without its token and its backup target.
    private static final Duration HOLD_MAX = Duration.ofSeconds(10);

    /// Where a succession is recorded.
    enum Place {
        REGISTER,
        TARGET
    }

    private final LongSupplier nanos;
    private final InstantSource clock;
    private final Duration gap;
    private final Queue<CompletableFuture<Boolean>> held = new ArrayDeque<>();
    private final Set<Place> responded = EnumSet.noneOf(Place.class);
    private long tickNanos;
    private long tickMillis;
    private long closedNanos;
    private int wakings;
    private boolean ticking;
    private boolean closed;
    private boolean cleared;
    private boolean superseded;

    WakeGate(LongSupplier nanos, InstantSource clock, Duration restoreAfter) {
        this.nanos = nanos;
        this.clock = clock;
        this.gap = restoreAfter.dividedBy(2);
    }

    @Override
    public synchronized Optional<CompletableFuture<Boolean>> hold() {
        if (superseded) {
            return Optional.of(CompletableFuture.completedFuture(false));
        }
        if (!closed && !hasGap(nanos.getAsLong(), clock.millis())) {
            return Optional.empty();
        }
        var request = new CompletableFuture<Boolean>();
        held.add(request);
        return Optional.of(request);
    }

    /// Whether both places must be read now.
    synchronized boolean isClosed() {
        long now = nanos.getAsLong();
        long millis = clock.millis();
        if (hasGap(now, millis)) {
            LOG.warn(
                    "this member has stood still, or its clock was set; it serves once it has looked for a restored successor");
            closed = true;
            closedNanos = now;
            cleared = false;
            responded.clear();
            wakings++;
        }
        ticking = true;
        tickNanos = now;
        tickMillis = millis;
        return closed;
    }

    private boolean hasGap(long now, long millis) {
        return ticking && (now - tickNanos >= gap.toNanos() || millis - tickMillis >= gap.toMillis());
    }

    /// Call before a place is read, for [#responded].
    synchronized int waking() {
        var _ = isClosed();
        return wakings;
    }

    /// Notes the end of a read that has found no successor.
    ///
    /// @param readable false if the read has failed, or has found nothing that a successor would have changed
    synchronized void responded(Place place, int waking, boolean readable) {
        if (waking == wakings) {
            responded.add(place);
            cleared |= readable;
        }
    }

    /// Call often. It releases the requests once they may pass.
    void tick() {
        List<CompletableFuture<Boolean>> released;
        synchronized (this) {
            if (!isClosed()
                    || !((cleared && responded.size() == Place.values().length)
                            || tickNanos - closedNanos >= HOLD_MAX.toNanos())) {
                return;
            }
            closed = false;
            released = takeHeld();
        }
        released.forEach(request -> request.complete(true));
    }

    /// Call when no further tick will come, so that no request waits for one.
    void abandon() {
        List<CompletableFuture<Boolean>> released;
        synchronized (this) {
            ticking = false;
            closed = false;
            released = takeHeld();
        }
        released.forEach(request -> request.complete(true));
    }

    /// Fails the requests, now and from now on.
    void supersede() {
        List<CompletableFuture<Boolean>> released;
        synchronized (this) {
            superseded = true;
            released = takeHeld();
        }
        released.forEach(request -> request.complete(false));
    }

    private List<CompletableFuture<Boolean>> takeHeld() {
        List<CompletableFuture<Boolean>> all = List.copyOf(held);
        held.clear();
        return all;
    }
}
