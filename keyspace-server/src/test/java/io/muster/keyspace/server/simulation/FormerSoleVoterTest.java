package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A member that has received only a part of the log again, which ends where it was the only voter.
class FormerSoleVoterTest {
    private final World world = new World(1, 1, new Story());

    @Test
    void itDoesNotLead() {
        SimulatedMember member = Objects.requireNonNull(world.member(1));
        member.start();
        runFor(2);
        member.kill();
        // This writes a group change, which replaces the group that the member starts with.
        member.startAlone();
        runFor(2);
        assertTrue(member.isLeader());

        member.kill();
        member.data().files().setLacking(true);
        member.start();
        runFor(10);
        assertFalse(member.isLeader());
    }

    private void runFor(int seconds) {
        world.runUntil(world.timeline().nanos() + TimeUnit.SECONDS.toNanos(seconds));
    }
}
