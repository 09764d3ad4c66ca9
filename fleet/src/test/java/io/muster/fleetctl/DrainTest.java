package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Units that people move, by the API and by the keyspace.
@ParameterizedClass
@ValueSource(strings = {"API", "etcd"})
@Tag("integration")
class DrainTest extends WithCluster {
    private static final String CLOSED =
            "0a1b2c3d.../10.0.0.1 gets no new units from now on." + " To open it again: fleetctl uncordon 0a1b2c3d\n";

    private final String driver;

    DrainTest(String driver) {
        this.driver = driver;
    }

    @Override
    CommandLine run(String... args) {
        if (driver.equals("etcd")) {
            cluster.useKeyspace();
        }
        return super.run(args);
    }

    private void start(String... files) {
        for (String file : files) {
            assertEquals(0, run("start", file).exitCode());
        }
    }

    @Test
    void aDrainShowsItsPlanMovesWhatItCanAndClosesTheMachine() throws IOException {
        start(file("a.service", SLEEPER), file("m.service", SLEEPER + "[X-Fleet]\nMachineMetadata=disk=ssd\n"));
        String plan = """
                UNIT\t\tFROM\t\t\tTO
                a.service\t0a1b2c3d.../10.0.0.1\t0b1b2c3d.../10.0.0.2
                m.service stays: no machine fits: 1 without the metadata it asks for
                """;
        check(0, plan, "", "drain", "0a", "--dry-run");
        check(0, "MACHINE\n0a1b2c3d...\n0b1b2c3d...\n", "", "list-machines", "--fields=machine");
        check(
                1,
                plan + "Unit a.service launched on 0b1b2c3d.../10.0.0.2\n",
                CLOSED + "Units stay on 0a1b2c3d.../10.0.0.1: see above\n",
                "drain",
                "0a");
        check(0, """
                a.service\t0b1b2c3d.../10.0.0.2
                m.service\t0a1b2c3d.../10.0.0.1
                """, "", "list-units", "--no-legend", "--fields=unit,machine");
        assertEquals(1, cluster.agents.startsOf("m.service"));
    }

    @Test
    void aClosedMachineIsShownUntilItIsOpened() throws IOException {
        check(0, "", CLOSED, "drain", "0a", "--no-legend");
        check(0, """
                MACHINE\t\tIP\t\tMETADATA\tSTATE
                0a1b2c3d...\t10.0.0.1\tdisk=ssd,zone=b\tclosed
                0b1b2c3d...\t10.0.0.2\t-\t\topen
                """, "", "list-machines");
        check(0, "10.0.0.1\n10.0.0.2\n", "", "list-machines", "--no-legend", "--fields=ip");
        check(0, """
                Unit a.service inactive
                Unit a.service launched on 0b1b2c3d.../10.0.0.2
                """, "", "start", file("a.service", SLEEPER));
        check(0, "0a1b2c3d.../10.0.0.1 is open to new units\n", "", "uncordon", "0a");
        check(0, """
                MACHINE\t\tIP\t\tMETADATA
                0a1b2c3d...\t10.0.0.1\tdisk=ssd,zone=b
                0b1b2c3d...\t10.0.0.2\t-
                """, "", "list-machines");
    }

    @Test
    void twoThatDrainAtOnceLoseNoUnit() {
        cluster.add(new Machine("0c", "10.0.0.3", Map.of()));
        for (int i = 0; i < 12; i++) {
            cluster.registry.put("u" + i + ".service", UnitFile.parse(SLEEPER), TargetState.LAUNCHED);
        }
        assertEquals(0, run("list-units").exitCode());
        var other = CompletableFuture.supplyAsync(() -> run("drain", "0b"));
        assertEquals(0, run("drain", "0a").exitCode());
        assertEquals(0, other.join().exitCode());
        List<StoredUnit> units = cluster.registry.units();
        assertEquals(12, units.size());
        assertTrue(units.stream().allMatch(unit -> unit.isOn("0c")), units::toString);
        assertTrue(units.stream().allMatch(unit -> unit.current() == TargetState.LAUNCHED), units::toString);
    }

    @Test
    void aRebalanceEvensOutTheNumberOfUnits() throws IOException {
        cluster.machines.close(TestCluster.SECOND);
        start(file("a.service", SLEEPER), file("b.service", SLEEPER));
        cluster.machines.open(TestCluster.SECOND);
        check(0, """
                a.service\t0a1b2c3d.../10.0.0.1\t0b1b2c3d.../10.0.0.2
                Unit a.service launched on 0b1b2c3d.../10.0.0.2
                """, "", "rebalance", "--no-legend");
        check(0, "", "", "rebalance", "--no-legend");
    }

    @Test
    void aUnitMovesAfterTheOneItMustBeWith() throws IOException {
        start(file("z.service", SLEEPER), file("a.service", SLEEPER + "[X-Fleet]\nMachineOf=z.service\n"));
        CommandLine line = run("drain", "0a", "--debug", "--no-block");
        List<String> moves = line.err()
                .lines()
                .filter(request -> request.contains("prevValue=") || request.contains("POST"))
                .map(request -> request.replaceFirst(".*[/\"]([az]\\.service).*", "$1"))
                .toList();
        assertEquals(List.of("z.service", "a.service"), moves);
    }

    @Test
    void aMachineMustBeNamed() {
        check(1, "", "Unable to proceed: found more than one machine\n", "drain", "0");
        check(1, "", "Unable to proceed: could not find matching machine\n", "uncordon", "f");
        check(1, "", "Provide one machine\n", "uncordon");
    }
}
