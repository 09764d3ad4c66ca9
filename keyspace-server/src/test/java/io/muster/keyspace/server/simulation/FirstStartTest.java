package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The operator's statement that a member has never run: its verdicts, and whether a write commits afterwards.
class FirstStartTest {
    private static final String ENDS_WITH = " ends with ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | 0 kill 3; 4000 kill 2; 4000 start 3                                                       |                     | false
            3 | 0 kill 3; 4000 kill 2; 4000 start 3; 8000 confirm-new 1 3                                 | CONFIRMED           | true
            3 | 0 kill 3; 4000 kill 2; 4000 start 3; 8000 confirm-new 1 3; 8020 blackout; 8021 start 3; 9000 start 1 | CONFIRMED | true
            5 | 0 kill 4; 0 kill 5; 4000 kill 2; 4000 kill 3; 4000 start 4; 4000 start 5; 8000 confirm-new 1 4; 9000 confirm-new 1 5 | CONFIRMED CONFIRMED | true
            3 | 3000 save 1 1; 4000 blackout; 4000 restore 1 1; 4000 restore 2 1; 4000 restore 3 1; 4000 start 1; 4000 start 2; 18000 kill 2; 18000 start 3; 22000 confirm-new 1 3 | CONFIRMED | true
            3 | 4000 kill 3; 4000 empty 3; 4000 kill 2; 4000 start 3; 8000 confirm-new 1 3                | HAS_RUN             | false
            3 | 0 kill 3; 4000 confirm-new 1 3                                                            | HAS_LEADER          | true
            3 | 0 kill 3; 4000 kill 2; 8000 confirm-new 1 3                                               | UNREACHABLE         | false
            3 | 0 kill 3; 4000 kill 2; 4000 start 3; 8000 confirm-new 3 3                                 | NO_DATA             | false
            3 | 0 version 3 4; 0 kill 3; 4000 kill 2; 4000 start 3; 8000 confirm-new 1 3                  | TOO_OLD             | false
            3 | 0 kill 3; 4000 kill 2; 4000 start 3; 7999 pause 3 8000; 8000 confirm-new 1 3              | NO_RESPONSE         | true
            2 | 3000 cut 1 3; 3000 cut 2 3; 3000 add 1; 4000 kill 2; 7000 heal; 9000 confirm-new 1 3      | NO_VOTER            | false
            """)
    void countsOnlyAMemberThatNothingShowsToHaveRun(int members, String moves, String verdicts, boolean commits) {
        String schedule = "members " + members + ";" + moves + "; 25000 expect-write";

        Simulation.Result result = Simulation.run(Schedule.parse(List.of(schedule.split(";", -1))));

        assertNull(result.violation());
        assertEquals(
                verdicts == null ? List.of() : List.of(verdicts.split(" ", -1)),
                result.story().stream()
                        .filter(line -> line.contains("the statement about"))
                        .map(line -> line.substring(line.indexOf(ENDS_WITH) + ENDS_WITH.length()))
                        .toList());
        assertEquals(commits ? 1 : 0, result.availability().measured());
    }
}
