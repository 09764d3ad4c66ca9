package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.MusterCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.machine.FleetNode;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two machines whose units stop slowly or fail. The tests share an etcd, each under its own prefix.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class SafetyTest {
    private static final String UNIT = "a.service";
    // too long for anything here to succeed through expiry
    private static final Duration TTL = Duration.ofMinutes(5);

    private final Deque<Runnable> cleanup = new ArrayDeque<>();
    private MusterCluster etcd;
    private KeyspaceClient client;
    private Path directory;
    private Key root;
    private Registry registry;
    private Machines machines;
    private MemorySystemd first;
    private MemorySystemd second;
    private FleetNode firstNode;

    @BeforeAll
    void startEtcd(@TempDir Path data) throws IOException {
        etcd = MusterCluster.builder().directory(data.resolve("etcd")).start();
        client = Clients.of(etcd);
    }

    @AfterAll
    void stopEtcd() {
        client.close();
        etcd.close();
    }

    @BeforeEach
    void startMachines(@TempDir Path units) {
        directory = units;
        root = Key.of("/" + units.getFileName());
        registry = new Registry(client, root);
        machines = new Machines(client, root);
        first = new MemorySystemd();
        second = new MemorySystemd();
        firstNode = node("m1", first, client);
        node("m2", second, client);
        Eventually.await("both are announced", () -> machines.list().size() == 2);
    }

    @AfterEach
    void stopMachines() {
        first.end(UNIT);
        cleanup.forEach(Runnable::run);
        cleanup.clear();
        client.endWatches();
    }

    private FleetNode node(String id, MemorySystemd systemd, KeyspaceClient keyspace) {
        var settings = new FleetNode.Settings(
                root,
                new Machine(id, "", Map.of("disk", "ssd")),
                TTL,
                Duration.ofMillis(500),
                directory.resolve(id),
                false,
                false,
                true,
                false,
                Path.of("/dev/null/removed"));
        var node = new FleetNode(settings, keyspace, systemd);
        cleanup.add(node::halt);
        node.start();
        return node;
    }

    private void put(String unit, String rules) {
        registry.put(unit, UnitFile.parse("[Service]\nExecStart=/bin/app\n[X-Fleet]\n" + rules), TargetState.LAUNCHED);
    }

    private void launch(String unit, String rules, MemorySystemd systemd) {
        put(unit, rules);
        awaitRunning(unit, systemd);
    }

    private static void awaitRunning(String unit, MemorySystemd systemd) {
        Eventually.await(unit + " runs", () -> systemd.isRunning(unit));
    }

    private void awaitStatus(String unit, Predicate<UnitStatus> wanted) {
        Eventually.await(
                "a report of " + unit, () -> registry.statuses(unit).stream().anyMatch(wanted));
    }

    private void awaitDelayedOnSecond(String unit) {
        awaitStatus(
                unit,
                status -> status.machine().equals("m2") && !status.subState().equals("start-queued"));
        assertEquals(List.of(), second.calls());
    }

    @ParameterizedTest
    @ValueSource(strings = {"move", "unload", "destroy", "replace", "metadata", "Replaces"})
    void movedUnitStartsAfterOldCopyHasStopped(String cause) {
        first.stopSlowly(UNIT);
        launch(UNIT, "MachineMetadata=disk=ssd", first);
        switch (cause) {
            case "move" -> registry.move(UNIT, "m1", "m2");
            case "unload" -> {
                machines.close("m1");
                registry.setDesired(UNIT, TargetState.INACTIVE);
                Eventually.await(
                        "it is unplaced",
                        () -> !registry.unit(UNIT).orElseThrow().isOn("m1"));
                registry.setDesired(UNIT, TargetState.LAUNCHED);
            }
            case "destroy" -> {
                machines.close("m1");
                registry.destroy(UNIT);
                put(UNIT, "MachineMetadata=disk=ssd");
            }
            case "replace" -> put(UNIT, "MachineID=m2");
            case "metadata" -> machines.setMetadata("m1", "disk", "hdd");
            default -> {
                machines.setMetadata("m1", "rack", "1");
                put("b.service", "MachineMetadata=rack=1\nReplaces=" + UNIT);
            }
        }
        awaitDelayedOnSecond(UNIT);
        assertFalse(first.isRunning("b.service"));
        first.end(UNIT);
        awaitRunning(UNIT, second);
    }

    @Test
    void sidekickWaitsWithItsUnitUntilOldMachineExpires() {
        first.stopSlowly(UNIT);
        launch(UNIT, "", first);
        launch("side.service", "MachineOf=" + UNIT, first);
        registry.move(UNIT, "m1", "m2");
        Eventually.await("the sidekick has moved", () -> registry.statuses("side.service").stream()
                .allMatch(status -> status.machine().equals("m2")));
        launch("probe.service", "MachineID=m2", second);
        awaitStatus("probe.service", UnitStatus::isActive);
        assertEquals(List.of("start probe.service"), second.calls());
        firstNode.halt();
        client.submit(new Command.Delete(machines.directory("m1").child("object"), false, false));
        awaitRunning("side.service", second);
    }

    @Test
    void leavingMachineHandsOverEachUnitAsItEnds() throws InterruptedException {
        machines.close("m2");
        first.stopSlowly(UNIT);
        launch(UNIT, "", first);
        launch("quick.service", "", first);
        machines.open("m2");
        Thread leaving = Thread.startVirtualThread(firstNode::leave);
        awaitRunning("quick.service", second);
        assertTrue(machines.find("m1").isPresent());
        assertTrue(registry.unit(UNIT).orElseThrow().isOn("m1"));
        first.end(UNIT);
        awaitRunning(UNIT, second);
        leaving.join();
        node("m1", first, client);
        launch("back.service", "MachineID=m1", first);
    }

    @Test
    void daemonRestartedDuringOutageKillsSlowUnitByItsLastRenewal() throws IOException {
        first.stopSlowly(UNIT);
        launch(UNIT, "", first);
        firstNode.halt();
        Files.writeString(
                directory.resolve("m1/.renewed"),
                Long.toString(System.nanoTime() - TTL.minusSeconds(29).toNanos()));
        KeyspaceClient cutOff = Clients.of(etcd);
        cutOff.close();
        node("m1", first, cutOff);
        Eventually.await(
                "it is killed", () -> first.calls().equals(List.of("start " + UNIT, "stop " + UNIT, "kill " + UNIT)));
    }

    @Test
    void restartAlsoStartsBoundUnits() {
        launch(UNIT, "", first);
        launch("side@a.service", "MachineOf=%i.service\n[Unit]\nBindsTo=%i.service", first);
        launch("chain.service", "MachineID=m1\n[Unit]\nRequires=x.target side@a.service", first);
        launch("once.service", "MachineID=m1\n[Unit]\nRequires=a.service\n[Service]\nType=oneshot", first);
        registry.setDesired(UNIT, TargetState.LOADED);
        awaitStatus(UNIT, status -> !status.isUp());
        List.of("side@a.service", "chain.service", "once.service").forEach(first::end);
        registry.setDesired(UNIT, TargetState.LAUNCHED);
        awaitRunning("chain.service", first);
        assertTrue(first.isRunning("side@a.service"));
        assertFalse(first.isRunning("once.service"));
    }

    @Test
    void refusalsAndCrashLoopsArePublished() {
        first.mask("masked.service", true);
        first.refuse("unloadable.service");
        first.crashAndRestart("crash.service");
        Map.of("masked.service", "is masked", "unloadable.service", "cannot load", "crash.service", "restarted")
                .forEach((unit, problem) -> {
                    put(unit, "MachineID=m1");
                    awaitStatus(unit, status -> status.problem().contains(problem));
                });
        assertEquals(
                TargetState.INACTIVE,
                registry.unit("unloadable.service").orElseThrow().current());
    }

    @Test
    void failedStartJobIsPublished() {
        first.failDependencyOf(UNIT);
        put(UNIT, "MachineID=m1");
        awaitStatus(UNIT, status -> !status.isUp() && status.problem().contains("dependency"));
    }

    @Test
    void metadataChangeWakesAgent() {
        launch(UNIT, "Global=true\nMachineMetadata=disk=ssd", first);
        // both changes within one wait, which is no longer than the interval of an idle agent
        Eventually.await("it stops and starts again", () -> {
            machines.setMetadata("m1", "disk", first.isRunning(UNIT) ? "hdd" : "ssd");
            return first.calls().size() >= 3;
        });
    }
}
