package io.muster.bench.chaos;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// What the users of locks have seen.
///
/// @param failures holders that died or slept
/// @param late writes of those, which were refused
/// @param slowestNanos the longest time from such a failure to the next holder
record LockEvidence(
        Violations violations,
        OperationCounts counts,
        WrongClocks clocks,
        LongAdder failures,
        LongAdder late,
        AtomicLong slowestNanos) {
    static LockEvidence begin(WrongClocks clocks, Violations violations) {
        return new LockEvidence(
                violations, new OperationCounts(), clocks, new LongAdder(), new LongAdder(), new AtomicLong());
    }

    /// A write by a holder that runs, and has not lost the lock.
    ///
    /// @param since a time before it got the lock
    void written(FencedResource resource, long number, String holder, long since) {
        if (!resource.write(number, holder) && !clocks.between(since, System.nanoTime())) {
            violations.add(
                    "two holders at a time: " + resource + " went on, while " + holder + " still had it as " + number);
        }
    }

    /// A write by a holder that sleeps, or whose `etcdctl` is dead.
    void writtenLate(FencedResource resource, long number, String holder) {
        if (!resource.write(number, holder)) {
            late.increment();
        }
    }

    void replaced(long failedAt) {
        failures.increment();
        slowestNanos.accumulateAndGet(System.nanoTime() - failedAt, Math::max);
    }

    String told() {
        return failures.sum() + " holders died or slept, others followed after "
                + Duration.ofNanos(slowestNanos.get()).toSeconds() + " s at most; " + late.sum()
                + " late writes were refused";
    }
}
