package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A [Drill] is completed out of the original's reach, and then meets it.
class DrillTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 3000 drill 1 3 0; 11000 heal
            3 | 3000 drill 0 3 4; 11000 heal
            3 | 3000 drill 2 2 1; 11000 kill 2; 11000 heal; 17000 start 2
            3 | 3000 drill 3 2 2; 11000 kill 1; 11000 heal
            5 | 3000 drill 4 3 3; 11000 kill 1; 11000 heal
            3 | 3000 drill 1 2 0; 11000 heal; 11000 cut 200 3; 11000 cut 201 3
            3 | 3000 drill 1 2 0; 5000 retire 2 1; 11000 heal
            """)
    void theOriginalKeepsAcceptingWrites(int members, String moves) {
        Simulation.Result result = run(members, moves + "; 18000 expect-write");

        assertTrue(result.availability().measured() > 0);
    }

    @Test
    void aMemberThatAloneCannotReachTheOriginReturns() {
        assertFencedForAWhile(
                2,
                run(
                        3,
                        "3000 drill 1 2 0; 8000 kill 2; 8000 heal; 8000 cut 1 2; 8000 cut 200 3; 8000 cut 201 3;"
                                + " 8000 start 2; 26000 heal"));
    }

    @Test
    void aMemberThatHasMissedTheRemovalOfTheOriginReturns() {
        String apart =
                "; 8000 cut 200 2; 8000 cut 201 2; 8000 cut 200 3; 8000 cut 201 3; 8000 cut 200 4; 8000 cut 201 4";
        assertFencedForAWhile(
                5,
                run(
                        5,
                        "3000 drill 1 2 0; 4000 kill 5; 5000 retire 2 1; 8000 heal; 8000 isolate 5 0" + apart
                                + "; 8000 start 5; 26000 heal"));
    }

    private static void assertFencedForAWhile(int member, Simulation.Result result) {
        List<String> fences = result.story().stream()
                .filter(line -> line.contains("has fenced"))
                .toList();
        assertEquals(1, fences.size(), fences::toString);
        assertTrue(fences.getFirst().endsWith("member " + member), fences::toString);
    }

    private static Simulation.Result run(int members, String moves) {
        Simulation.Result result =
                Simulation.run(Schedule.parse(List.of(("members " + members + ";" + moves).split(";", -1))));

        assertNull(result.violation());
        assertTrue(result.story().stream().anyMatch(line -> line.contains("the drill is complete")));
        return result;
    }
}
