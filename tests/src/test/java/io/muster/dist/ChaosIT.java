package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.chaos.Chaos;
import io.muster.testing.TestJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One round of the fault harness, and the proof that it would notice. With another seed and more time:
/// `./muster chaos`.
@Tag("system")
class ChaosIT {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    @Test
    void nothingIsLostStaleOrComplainedOfWhateverHappens() {
        Command chaos = chaos("--seed=1", "--minutes=0", "--light");

        System.out.println(chaos.output());
        assertEquals(0, chaos.exitCode(), chaos.output() + chaos.errors());
        assertTrue(chaos.output().endsWith("\n0 violations\n"), chaos.output());
    }

    /// What is planted is done by the harness itself; to its checks it looks as if the members had done it.
    @Test
    @Tag("tools")
    void whatIsPlantedIsFound() {
        Command chaos = chaos(
                "--seed=1",
                "--minutes=0",
                "--only=leader-alone,kill",
                "--plant=stale-reads,halt,eternal-keys,snapshot-byte,silent-watch,"
                        + "stale-ranges,skipped-events,early-progress");

        assertFound(
                chaos,
                "no order explains ",
                "unordered words of ",
                "keys outlive their time on ",
                "two snapshots ",
                "v3: a response is stale",
                "v3: a watch skips events",
                "v3: watch progress overtakes events",
                "the group does not recover: waited 15 s in vain for the watch of member0");
    }

    @Test
    @Tag("tools")
    void plantedBugsOfSlowDisksAndNarrowLinksAreFound() {
        Command chaos = chaos(
                "--seed=1",
                "--minutes=0",
                "--light",
                "--only=slow-leader,slow-disks,narrow-links",
                "--plant=stuck-majority,lost-renewals,circling-leader,late-heartbeats");

        assertFound(
                chaos,
                "the healthy majority does not serve",
                "a renewed lease is lost",
                "leadership circles",
                "large values on narrow links cause an election");
    }

    @Test
    @Tag("tools")
    void plantedBugsOfDamageAreFound() {
        Command chaos = chaos(
                "--seed=1",
                "--minutes=0",
                "--light",
                "--only=damaged-witness",
                "--plant=unnoticed-damage,damage-as-torn-write");

        assertFound(
                chaos,
                "damage does not heal",
                "a damaged member counts toward a quorum",
                "an acknowledged write is lost");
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

    private static void assertFound(Command chaos, String... violations) {
        assertEquals(1, chaos.exitCode(), chaos.output() + chaos.errors());
        for (String found : violations) {
            assertTrue(chaos.output().contains("VIOLATION: " + found), chaos.output());
        }
    }

    private static Command chaos(String... options) {
        List<String> command =
                TestJvm.command(List.of("-Dmuster.image=" + System.getProperty("muster.image")), Chaos.class, options);
        return Command.run(Path.of("").toAbsolutePath(), Map.of(), command, LIMIT);
    }
}
