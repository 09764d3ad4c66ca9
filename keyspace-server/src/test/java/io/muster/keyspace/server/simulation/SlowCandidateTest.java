package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.grpc.v3.LeaseGrantRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowCandidateTest {
    @Test
    void aMemberWithAStalledStoreLetsAnotherWinTheElection() {
        for (long seed = 1; seed <= 16; seed++) {
            World world = new World(seed, 5, new Story());
            world.members().forEach(SimulatedMember::start);
            run(world, 3);
            SimulatedMember leader = leaders(world).getFirst();
            SimulatedMember sick = world.members().stream()
                    .filter(member -> !member.isLeader())
                    .findFirst()
                    .orElseThrow();
            sick.process().stallV3(TimeUnit.MINUTES.toNanos(1));
            world.v3()
                    .servicesOf(leader)
                    .call(LeaseGrantRequest.newBuilder().setTTL(60).build(), _ -> {});
            run(world, 4);
            long term = leader.member().status().term();

            leader.kill();
            run(world, 3);

            assertFalse(sick.isLeader(), "seed " + seed);
            // The sick member would have handed over, in a second term.
            assertEquals(term + 1, leaders(world).getFirst().member().status().term(), "seed " + seed);
        }
    }

    private static List<SimulatedMember> leaders(World world) {
        return world.members().stream().filter(SimulatedMember::isLeader).toList();
    }

    private static void run(World world, int seconds) {
        world.runUntil(world.timeline().nanos() + TimeUnit.SECONDS.toNanos(seconds));
    }
}
