package io.muster.api.v3.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.grpc.log.LeaseTimeLeft;
import io.muster.grpc.log.StoredLease;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseTimersTest {
    private final LeaseTimers timers = new LeaseTimers();

    @Test
    void aPauseAddsOnlyItsLength() {
        LeaseTimers paused = new LeaseTimers();
        paused.start(StoredLease.newBuilder().setId(1).setStamp(1).setTtl(60).build(), 0);

        paused.postpone(61_000, 3000);

        assertEquals(List.of(), paused.due(62_999, 1));
        assertEquals(1, paused.due(63_000, 1).size());
    }

    @Test
    void leaseIsDueAfterItsTtlAndNotBefore() {
        timers.start(lease(1, 10), 5_000);

        assertEquals(List.of(), timers.due(14_999, 10));
        assertEquals(List.of(report(1, 0)), timers.due(15_000, 10));
    }

    @Test
    void keepaliveReplacesTheTimer() {
        timers.start(lease(1, 10), 0);
        timers.start(lease(2, 10), 9_000);
        timers.remove(7, 1);

        assertEquals(List.of(), timers.due(18_999, 10));
        assertEquals(List.of(report(2, 0)), timers.due(19_000, 10));
    }

    @Test
    void newLeaderGivesTheWholeTtlAgain() {
        timers.start(lease(1, 10), 0);
        timers.resume(12_000, 3_000);

        assertEquals(List.of(), timers.due(21_999, 10));
    }

    @Test
    void extensionLastsUntilTheExpiryIsReported() {
        timers.start(lease(1, 10), 0);
        assertTrue(timers.extend(lease(1, 10), 9_000));
        timers.start(lease(2, 10), 8_000);

        assertEquals(List.of(), timers.due(18_999, 10));
        assertEquals(List.of(report(2, 0)), timers.due(19_000, 10));
        timers.resume(19_500, 1_000);
        assertFalse(timers.extend(lease(2, 10), 20_000));
    }

    @Test
    void leaseWithAnotherStampOrWithCheckpointsIsNotExtended() {
        timers.start(lease(1, 10), 0);
        assertFalse(timers.extend(lease(2, 10), 1_000));

        timers.start(lease(3, 3600), 0);
        assertFalse(timers.extend(lease(3, 3600), 1_000));
    }

    // etcd's issue 13508
    @Test
    void repeatedLeaderChangesDoNotKeepALeaseForEver() {
        timers.start(lease(1, 10), 0);
        long now = 0;
        while (timers.due(now, 10).isEmpty() && now < 100_000) {
            now += 3_000;
            timers.resume(now, 1_000);
        }

        assertEquals(18_000, now);
    }

    @Test
    void longLeaseContinuesFromItsCheckpointAfterARestart() {
        timers.start(lease(1, 3600), 0);
        timers.resume(100_000, 1_000);
        assertEquals(List.of(report(1, 3400)), timers.due(LeaseTimers.CHECKPOINT_MILLIS, 10));

        var restarted = new LeaseTimers();
        StoredLease stored = lease(2, 3600).toBuilder().setRemainingTtl(3400).build();
        restarted.start(stored, 0);
        restarted.resume(0, 0);

        assertEquals(3399, restarted.remaining(stored, 500));
    }

    @Test
    void remainingTtlCanIncludeAnOutageThatIsNotMadeUpForYet() {
        timers.start(lease(1, 60), 0);

        assertEquals(0, timers.remaining(lease(1, 60), 70_000));
        assertEquals(59, timers.remainingAfter(lease(1, 60), 70_000, 20_000));
        timers.resume(70_000, 20_000);
        assertEquals(25, timers.remainingAfter(lease(1, 60), 110_000, 5_000));
    }

    private static StoredLease lease(long stamp, long ttl) {
        return StoredLease.newBuilder().setId(7).setStamp(stamp).setTtl(ttl).build();
    }

    private static LeaseTimeLeft report(long stamp, long remaining) {
        return LeaseTimeLeft.newBuilder()
                .setId(7)
                .setStamp(stamp)
                .setRemainingTtl(remaining)
                .build();
    }
}
