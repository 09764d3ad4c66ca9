package io.muster.fleetd.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.store.UnitStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class RolloutTest {
    private Rollout rollout = new Rollout("m2", "new", false);
    private long now;

    private static UnitStatus status(String machine, String hash, String active) {
        return new UnitStatus("g.service", machine, hash, "loaded", active, "", "");
    }

    private boolean proceeds(UnitStatus... statuses) {
        boolean atOnce = rollout.delay(List.of(statuses), now).isEmpty();
        now += Rollout.PROBATION.toNanos();
        return atOnce || rollout.delay(List.of(statuses), now).isEmpty();
    }

    @Test
    void waitsForEarlierMachinesOnly() {
        assertFalse(proceeds(status("m1", "old", "active")));
        assertFalse(proceeds(status("m1", "older", "failed")));
        assertFalse(proceeds(status("m1", "new", "activating")));
        assertFalse(proceeds(status("m1", "new", "inactive")));
        assertTrue(proceeds(status("m1", "new", "active"), status("m3", "old", "active")));
    }

    @Test
    void momentaryActiveStateIsNotTrusted() {
        assertTrue(rollout.delay(List.of(status("m1", "new", "active")), now).isPresent());
    }

    @Test
    void failureHaltsUntilThatMachineRecovers() {
        assertFalse(proceeds(status("m3", "new", "failed")));
        assertFalse(proceeds(), "the failed machine reboots");
        assertTrue(proceeds(status("m3", "new", "active")));
    }

    @Test
    void finishedOneshotSucceedsUnlessRefused() {
        rollout = new Rollout("m2", "new", true);
        assertFalse(proceeds(new UnitStatus("g.service", "m1", "new", "loaded", "inactive", "dead", "refused")));
        assertTrue(proceeds(status("m1", "new", "inactive")));
    }

    @Test
    void failedLocalCopyIsReplacedAtOnce() {
        assertTrue(proceeds(status("m1", "old", "active"), status("m2", "old", "failed")));
    }
}
