package io.muster.dist;

import static io.muster.dist.ChaosRun.chaos;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The checks of the fault harness must find the bugs that it plants.
@Tag("system")
@Tag("tools")
class PlantedChaosIT {
    /// What is planted is done by the harness itself; to its checks it looks as if the members had done it.
    @Test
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

    private static void assertFound(Command chaos, String... violations) {
        assertEquals(1, chaos.exitCode(), chaos.output() + chaos.errors());
        for (String found : violations) {
            assertTrue(chaos.output().contains("VIOLATION: " + found), chaos.output());
        }
    }
}
