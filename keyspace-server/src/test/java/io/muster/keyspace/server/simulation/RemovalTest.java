package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member is switched off as soon as its removal is acknowledged.
class RemovalTest {
    // The seed is the same, so each member is the leader in one of the runs.
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void theOthersContinueWhoeverIsAsked(int size) {
        for (int leaving = 1; leaving <= size; leaving++) {
            for (int via : List.of(leaving, 1 + leaving % size)) {
                Move removal = Move.of(4_000, Move.Kind.RETIRE, via, leaving);
                Simulation.Result result =
                        Simulation.run(new Schedule(1, size, List.of(removal, Move.of(6_000, Move.Kind.HEAL))));

                assertNull(result.violation(), removal::text);
                String success = "member " + leaving + " is switched off";
                assertTrue(result.story().stream().anyMatch(line -> line.endsWith(success)), removal::text);
            }
        }
    }
}
