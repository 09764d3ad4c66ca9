package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The faults under which the availability check measures. A check that skipped them would never fail.
class AvailabilityTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | true  | 3000 latency 100; 3000 kill 0
            5 | true  | 3000 isolate 0 1
            3 | true  | 3000 close-port 2 1; 3000 kill 3
            3 | true  | 3000 pause 0 4000
            3 | true  | 3000 kill 1; 3000 empty 1; 3000 start 1; 7000 kill 2
            3 | true  | 3000 call 1 1; 3100 call 1 2; 3200 call 1 3; 5000 kill 2; 5000 rot-v3 2 3; 5000 kill 1; 5100 start 2
            3 | false | 3000 kill 1; 3000 kill 2
            4 | false | 3000 isolate 0 1
            3 | false | 3000 kill 1; 3000 empty 1; 3000 kill 2; 3000 start 1
            """)
    void measuresExactlyWhenAQuorumWorks(int members, boolean measured, String faults) {
        String last = faults.substring(faults.lastIndexOf(';') + 1).strip();
        String check =
                Move.of(Move.parse(last).millis(), Move.Kind.EXPECT_WRITE).toString();

        Simulation.Result result = Simulation.run(
                Schedule.parse(List.of(("members " + members + ";" + faults + ";" + check).split(";", -1))));

        assertNull(result.violation());
        assertEquals(measured ? 1 : 0, result.availability().degraded());
        assertEquals(measured ? 0 : 1, result.availability().skipped());
    }
}
