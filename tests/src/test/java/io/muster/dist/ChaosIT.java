package io.muster.dist;

import static io.muster.dist.ChaosRun.assertNoViolation;
import static io.muster.dist.ChaosRun.chaos;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A short run of the fault harness, and one planted bug that it must find.
@Tag("system")
@Tag("ci")
class ChaosIT {
    @Test
    void clusterSurvivesKillsAndPartitions() {
        assertNoViolation("--seed=1", "--minutes=1", "--light", "--only=kill,pause,leader-alone,halves,torn-tail");
    }

    /// Whatever else it tells would be a bug of locks or queues.
    @Test
    void lostLocksAndValuesAreFoundAndNothingElse() {
        Command chaos =
                chaos("--recipes", "--light", "--seed=1", "--minutes=0", "--only=pause,halves", "--plant=lost-keys");

        assertEquals(1, chaos.exitCode(), chaos.output() + chaos.errors());
        Set<String> kinds = chaos.output()
                .lines()
                .filter(line -> line.startsWith("VIOLATION: "))
                .map(line -> line.substring(0, line.indexOf(':', "VIOLATION: ".length())))
                .collect(Collectors.toSet());
        assertEquals(
                Set.of("VIOLATION: two holders at a time", "VIOLATION: pushed, but never taken"),
                kinds,
                chaos.output());
    }
}
