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
import java.util.function.ToLongFunction;

/// When each lease expires, by this member's monotonic clock. Times are milliseconds. Thread-safe.
final class LeaseTimers {
    /// How long a lease runs without a keepalive before its remaining TTL is stored. As in etcd.
    static final long CHECKPOINT_MILLIS = Duration.ofMinutes(5).toMillis();

    private final Map<Long, Timer> byId = new HashMap<>();
    private final NavigableSet<Timer> byTurn =
            new TreeSet<>(Comparator.comparingLong(Timer::turn).thenComparingLong(Timer::id));

    // By lease, the last stamp that was due. Its report may still be committed.
    private final Map<Long, Long> reported = new HashMap<>();

    /// @param span the time that the lease had left at its stamp
    /// @param turn when the leader must report its expiry or a checkpoint
    /// @param extended whether it got its whole span again after an outage
    private record Timer(long id, long stamp, long span, long deadline, long turn, boolean extended) {
        Timer resumed(long now, long outage) {
            long whole = Math.max(deadline, now + span);
            long newDeadline = extended ? Math.min(whole, deadline + outage) : whole;
            // The turn of a checkpoint stays, or repeated outages would prevent it.
            return new Timer(id, stamp, span, newDeadline, turn < deadline ? turn : newDeadline, true);
        }
    }

    /// Starts the timer of a lease with a new stamp.
    synchronized void start(StoredLease lease, long now) {
        long span = 1000 * Leases.span(lease);
        Timer before = byId.get(lease.getId());
        boolean extended = before != null && before.extended && lease.getRemainingTtl() > 0;
        // The caller may have read the clock before an extension.
        long from = before != null && before.span == span ? Math.max(now, before.deadline - span) : now;
        put(new Timer(
                lease.getId(),
                lease.getStamp(),
                span,
                from + span,
                from + Math.min(span, CHECKPOINT_MILLIS),
                extended));
    }

    /// Gives a lease its whole TTL again without a new stamp.
    ///
    /// @return false if that cannot be promised: its expiry may be on its way to the log, or a checkpoint could
    ///     shorten it after a restart
    synchronized boolean extend(StoredLease lease, long now) {
        Timer timer = byId.get(lease.getId());
        if (timer == null
                || timer.stamp != lease.getStamp()
                || reported.getOrDefault(timer.id, 0L) == timer.stamp
                || lease.getRemainingTtl() > 0
                || timer.span > CHECKPOINT_MILLIS) {
            return false;
        }
        long deadline = Math.max(timer.deadline, now + timer.span);
        put(new Timer(timer.id, timer.stamp, timer.span, deadline, deadline, false));
        return true;
    }

    /// Makes up for a time in which clients could not send keepalives. The first outage after a keepalive restores a
    /// lease's whole span, as in etcd. Later ones add only their length, so that they cannot keep it for ever.
    synchronized void resume(long now, long outage) {
        for (Timer timer : List.copyOf(byTurn)) {
            put(timer.resumed(now, outage));
        }
    }

    /// Makes up for a pause that clients did not have to recover from, by its length only.
    synchronized void postpone(long now, long pause) {
        for (Timer timer : List.copyOf(byTurn)) {
            long deadline = Math.max(timer.deadline, Math.min(now + timer.span, timer.deadline + pause));
            long turn = timer.turn < timer.deadline ? timer.turn : deadline;
            put(new Timer(timer.id, timer.stamp, timer.span, deadline, turn, timer.extended));
        }
    }

    /// The reports that the leader owes, oldest first. They stay due until the lease gets a new stamp or is removed.
    synchronized List<LeaseTimeLeft> due(long now, int limit) {
        List<LeaseTimeLeft> due = byTurn.stream()
                .takeWhile(timer -> timer.turn <= now)
                .limit(limit)
                .map(timer -> LeaseTimeLeft.newBuilder()
                        .setId(timer.id)
                        .setStamp(timer.stamp)
                        .setRemainingTtl(Math.max(0, Math.ceilDiv(timer.deadline - now, 1000)))
                        .build())
                .toList();
        due.forEach(report -> reported.put(report.getId(), report.getStamp()));
        return due;
    }

    /// The whole seconds that a lease has left.
    synchronized long remaining(StoredLease lease, long now) {
        return secondsLeft(lease, timer -> timer.deadline - now);
    }

    /// The same, as it would be after [#resume].
    synchronized long remainingAfter(StoredLease lease, long now, long outage) {
        return secondsLeft(lease, timer -> timer.resumed(now, outage).deadline - now);
    }

    /// Forgets a lease, unless it has a later stamp.
    synchronized void remove(long id, long stamp) {
        Timer timer = byId.get(id);
        if (timer != null && timer.stamp == stamp) {
            byId.remove(id);
            reported.remove(id);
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

    private long secondsLeft(StoredLease lease, ToLongFunction<Timer> millisLeft) {
        Timer timer = byId.get(lease.getId());
        long span = 1000 * Leases.span(lease);
        long left = timer != null && timer.stamp == lease.getStamp() ? millisLeft.applyAsLong(timer) : span;
        // Some time has always passed since the stamp.
        return Math.clamp(left, 0, span - 1) / 1000;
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
