package io.muster.api.v3.lease;

import io.muster.grpc.log.LeaseTimeLeft;
import io.muster.grpc.log.StoredLease;
import io.muster.mvcc.lease.Leases;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// When each lease expires, by this member's monotonic clock. Times are milliseconds. Thread-safe.
final class LeaseTimers {
    /// How long a lease runs without a keepalive before its remaining TTL is stored. As in etcd.
    static final long CHECKPOINT_MILLIS = Duration.ofMinutes(5).toMillis();

    private final Map<Long, Timer> byId = new HashMap<>();
    private final NavigableSet<Timer> byTurn =
            new TreeSet<>(Comparator.comparingLong(Timer::turn).thenComparingLong(Timer::id));

    /// @param span the time that the lease had left at its stamp
    /// @param turn when the leader must report its expiry or a checkpoint
    /// @param extended whether it got its whole span again after an outage
    /// @param observed whether this member was running when the span began
    private record Timer(long id, long stamp, long span, long deadline, long turn, boolean extended, boolean observed) {
        Timer until(long newDeadline, boolean isObserved) {
            // The turn of a checkpoint stays, or repeated outages would prevent it.
            return new Timer(id, stamp, span, newDeadline, turn < deadline ? turn : newDeadline, true, isObserved);
        }
    }

    /// Starts the timer of a lease with a new stamp.
    ///
    /// @param observed false if the stamp may be old
    synchronized void start(StoredLease lease, long now, boolean observed) {
        long span = 1000 * Leases.span(lease);
        Timer before = byId.get(lease.getId());
        boolean extended = before != null && before.extended && lease.getRemainingTtl() > 0;
        put(new Timer(
                lease.getId(),
                lease.getStamp(),
                span,
                now + span,
                now + Math.min(span, CHECKPOINT_MILLIS),
                extended,
                observed));
    }

    /// Makes up for a time in which clients could not send keepalives. The first outage after a keepalive restores a
    /// lease's whole span, as in etcd. Later ones add only their length, so that they cannot keep it for ever.
    synchronized void resume(long now, long outage) {
        for (Timer timer : List.copyOf(byTurn)) {
            long whole = now + timer.span;
            put(
                    timer.extended
                            ? timer.until(Math.min(whole, timer.deadline + outage), timer.observed)
                            : timer.until(whole, true));
        }
    }

    /// The reports that the leader owes, oldest first. They stay due until the lease gets a new stamp or is removed.
    synchronized List<LeaseTimeLeft> due(long now, int limit) {
        return byTurn.stream()
                .takeWhile(timer -> timer.turn <= now)
                .limit(limit)
                .map(timer -> LeaseTimeLeft.newBuilder()
                        .setId(timer.id)
                        .setStamp(timer.stamp)
                        .setRemainingTtl(Math.max(0, Math.ceilDiv(timer.deadline - now, 1000)))
                        .build())
                .toList();
    }

    /// The whole seconds that a lease has left.
    ///
    /// @param age the time since its stamp, if this member was not running then and cannot know the leader's timer
    synchronized long remaining(StoredLease lease, long now, long age) {
        Timer timer = byId.get(lease.getId());
        long span = 1000 * Leases.span(lease);
        long left = span;
        if (timer != null && timer.stamp == lease.getStamp()) {
            left = timer.observed ? timer.deadline - now : Math.min(timer.deadline - now, span - age);
        }
        // Some time has always passed since the stamp.
        return Math.clamp(left, 0, span - 1) / 1000;
    }

    /// Forgets a lease, unless it has a later stamp.
    synchronized void remove(long id, long stamp) {
        Timer timer = byId.get(id);
        if (timer != null && timer.stamp == stamp) {
            byId.remove(id);
            byTurn.remove(timer);
        }
    }

    /// Forgets the leases that do not pass the test, which runs without the lock.
    void retain(LongPredicate exists) {
        for (Timer timer : all()) {
            if (!exists.test(timer.id)) {
                remove(timer.id, timer.stamp);
            }
        }
    }

    synchronized int size() {
        return byId.size();
    }

    private synchronized List<Timer> all() {
        return List.copyOf(byTurn);
    }

    private void put(Timer timer) {
        Timer before = byId.put(timer.id, timer);
        if (before != null) {
            byTurn.remove(before);
        }
        byTurn.add(timer);
    }
}
