package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The quorum check of a whole member. Members 2 and 3 are voters, and member 4 is a slow learner.
class LeaderQuorumTest {
    @Test
    void aLeaderThatReachesOnlyALearnerStepsDown() {
        Simulation.Result result = Simulation.run(Schedule.parse("""
                members 1
                1000 add 1
                2500 add 1
                4000 delay 4 1 500
                4000 add 1
                4600 kill 2
                4600 kill 3
                6000 heal
                """.lines().toList()));

        assertNull(result.violation());
        List<String> beforeHealing = result.story().stream()
                .takeWhile(line -> !line.endsWith("the network is whole"))
                .toList();
        assertTrue(beforeHealing.getLast().endsWith("member 1 steps down"), beforeHealing::toString);
    }
}
