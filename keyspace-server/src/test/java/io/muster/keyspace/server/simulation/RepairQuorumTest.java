package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 2 is damaged, and as many others are lost as the cluster tolerates.
class RepairQuorumTest {
    private static final int SEEDS = 12;
    private static final String V3_DATA = "3000 call 1 1; 3100 call 1 2; 3200 call 1 3; 3300 call 1 4;";

    /// @param extent 1 if the member runs until its check finds the damage, 3 if it cannot start
    /// @param found when it finds the damage
    @ParameterizedTest
    @CsvSource({"3, 1, 11000", "3, 3, 6000", "5, 1, 11000", "5, 3, 6000"})
    void writesResumeWheneverOthersDie(int members, int extent, int found) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 7919L + members + extent);
            int death = found - 50 + seed * seed * 15;
            int restart = death + random.nextInt(4_000);
            String faults = "3500 latency 100; 4000 kill 2; 4000 rot-v3 2 " + extent + "; 6000 start 2;"
                    + death + (seed % 3 == 2 ? " kill 3;" : " kill 0;")
                    + (members == 5 ? (death + random.nextInt(500)) + " kill 4;" : "")
                    + (seed % 2 == 0 ? "" : restart + " power 2;" + (restart + 1) + " start 2;");

            assertEquals(1, writesAfter(seed, members, faults), faults);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theSurvivorGetsWhatOnlyTheDamagedMemberHas(int extent) {
        String faults = "4000 kill 3; 7000 burst 1 20; 9000 kill 1; 9000 kill 2; 9000 rot-v3 2 " + extent
                + "; 9100 start 2; 9100 start 3;";

        assertEquals(1, writesAfter(1, 3, faults));
    }

    @Test
    void theSurvivorGivesUpEntriesThatWereNotCommitted() {
        // Member 1 leads, is cut off, and appends more entries than the next leader commits.
        String faults = "4000 isolate 1 0; 4000 burst 1 15; 8000 burst 3 5; 9000 kill 3; 9000 kill 2;"
                + "9000 rot-v3 2 3; 9100 heal; 9100 start 2;";

        assertEquals(1, writesAfter(1, 3, faults));
    }

    @Test
    void twoDamagedMembersCompleteAQuorum() {
        String faults = "4000 blackout; 4000 rot-v3 2 3; 4000 rot-v3 3 3; 4100 start 1; 4100 start 2; 4100 start 3;";

        assertEquals(1, writesAfter(1, 5, faults));
    }

    @Test
    void aMemberWithADamagedWalDoesNot() {
        String faults = "4000 kill 2; 4000 rot-end 2; 4000 kill 1; 4100 start 2;";

        assertEquals(0, writesAfter(1, 3, faults));
    }

    private static long writesAfter(long seed, int members, String faults) {
        List<Move> moves = new ArrayList<>();
        for (String line : (V3_DATA + faults + "30000 expect-write").split(";", -1)) {
            moves.add(Move.parse(line));
        }
        moves.sort(Comparator.comparingLong(Move::millis));
        List<String> lines = new ArrayList<>(List.of("seed " + seed, "members " + members));
        moves.forEach(move -> lines.add(move.toString()));

        Simulation.Result result = Simulation.run(Schedule.parse(lines));

        assertNull(result.violation(), () -> String.join("\n", lines));
        return result.availability().measured();
    }
}
