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
            Story story = new Story();
            World world = new World(seed, 5, story);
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
            int before = story.lines().size();

            leader.kill();
            for (int seconds = 0; seconds < 5 && leaders(world).isEmpty(); seconds++) {
                run(world, 1);
            }

            // The others may split their votes, so the number of terms says nothing. And the sick member would hand
            // over at once, so only the trace shows whether it has led.
            List<String> wins = story.lines().stream()
                    .skip(before)
                    .filter(line -> line.contains(" leads term "))
                    .toList();
            assertEquals(1, wins.size(), "seed " + seed + ": " + wins);
            assertFalse(wins.getFirst().contains("member " + sick.id() + " leads"), "seed " + seed + ": " + wins);
        }
    }

    private static List<SimulatedMember> leaders(World world) {
        return world.members().stream().filter(SimulatedMember::isLeader).toList();
    }

    private static void run(World world, int seconds) {
        world.runUntil(world.timeline().nanos() + TimeUnit.SECONDS.toNanos(seconds));
    }
}
