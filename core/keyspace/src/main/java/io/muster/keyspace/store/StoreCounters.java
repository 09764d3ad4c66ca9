package io.muster.keyspace.store;

import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Outcome;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// The counters of a store's operations. Any thread may count and read, without a lock.
final class StoreCounters {
    private final Map<Action, LongAdder> succeeded = adders();
    private final Map<Action, LongAdder> failed = adders();
    private final LongAdder recursiveReads = new LongAdder();
    private final LongAdder recursiveReadsFailed = new LongAdder();
    private final LongAdder watchRequests = new LongAdder();

    /// Counts one read and returns its outcome.
    Outcome countRead(boolean recursive, Outcome outcome) {
        if (recursive) {
            (outcome instanceof Event ? recursiveReads : recursiveReadsFailed).increment();
        }
        return count(Action.GET, outcome);
    }

    void countWatch() {
        watchRequests.increment();
    }

    /// Counts one operation and returns its outcome.
    Outcome count(Action asked, Outcome outcome) {
        Map<Action, LongAdder> counted =
                switch (outcome) {
                    case Event _ -> succeeded;
                    case Failure _ -> failed;
                };
        Objects.requireNonNull(counted.get(asked)).increment();
        return outcome;
    }

    Counts counts(int watches) {
        return new Counts(
                sums(succeeded),
                sums(failed),
                recursiveReads.sum(),
                recursiveReadsFailed.sum(),
                watchRequests.sum(),
                watches);
    }

    private static Map<Action, LongAdder> adders() {
        Map<Action, LongAdder> adders = new EnumMap<>(Action.class);
        for (Action action : Action.values()) {
            adders.put(action, new LongAdder());
        }
        return adders;
    }

    private static Map<Action, Long> sums(Map<Action, LongAdder> adders) {
        Map<Action, Long> sums = new EnumMap<>(Action.class);
        adders.forEach((action, adder) -> sums.put(action, adder.sum()));
        return sums;
    }
}
