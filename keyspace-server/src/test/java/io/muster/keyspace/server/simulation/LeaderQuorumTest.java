package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The quorum check of a whole member. Member 2 is a voter, and member 3 is a learner whose responses are slow.
class LeaderQuorumTest {
    @Test
    void aLeaderThatReachesOnlyALearnerStepsDown() {
        Simulation.Result result = Simulation.run(Schedule.parse("""
                members 1
                1000 add 1
                4000 delay 3 1 500
                4000 add 1
                4600 kill 2
                6000 heal
                """.lines().toList()));

        assertNull(result.violation());
        List<String> beforeHealing = result.story().stream()
                .takeWhile(line -> !line.endsWith("the network is whole"))
                .toList();
        assertTrue(beforeHealing.getLast().endsWith("member 1 steps down"), beforeHealing::toString);
    }
}
