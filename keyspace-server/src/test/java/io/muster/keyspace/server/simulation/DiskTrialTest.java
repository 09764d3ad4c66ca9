package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Slow and stalled disks on the leader, on a follower, and on a quorum. [DiskTrial] checks the progress.
class DiskTrialTest {
    @ParameterizedTest
    @CsvSource({
        "3, try-slow-wal 1 0 500, 1",
        "3, try-slow-wal 1 0 1000, 1",
        "3, try-slow-wal 1 0 3000, 1",
        "3, try-slow-wal 1 0 30000, 1",
        "5, try-slow-wal 2 0 700, 1",
        "3, try-slow-wal 1 1 3000, 0",
        "3, try-slow-wal 2 0 1500, 0",
        "3, try-slow-wal 2 1 1500, 0",
        "3, try-slow-wal 3 0 500, 0",
        "3, try-slow-wal 3 0 3000, 0",
        "3, try-slow-wal 3 0 30000, 0",
        "3, try-stalled-v3 1 0, 1",
        "3, try-stalled-v3 1 1, 0",
        "3, try-stalled-v3 3 0, 0"
    })
    void leadershipMovesOnceAndOnlyToAFasterQuorum(int members, String trial, int newLeaders) {
        Simulation.Result result = Simulation.run(Schedule.parse(List.of("members " + members, "0 " + trial)));

        assertNull(result.violation(), result.story()::toString);
        List<String> story = result.story().stream()
                .dropWhile(line -> !line.contains("after all faults,"))
                .toList();
        assertTrue(!story.isEmpty(), "the trial has run");
        assertEquals(
                newLeaders,
                story.stream().filter(line -> line.contains("leads term")).count(),
                story::toString);
    }
}
