package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.os.ServiceCondition.Level;
import io.muster.embedded.MusterCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.FleetKeys;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.machine.FleetNode;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.Key;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Several daemons with one machine ID.
@Tag("integration")
class MachineIdTest {
    private static final Key ROOT = Key.of("/_coreos.com/fleet");
    private static final Key OBJECT = Key.of("/_coreos.com/fleet/machines/m1/object");
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final String FIRST = "10.0.0.1";
    private static final String SLEEP = "[Service]\nExecStart=/bin/sleep 9\n";

    private final List<FleetNode> nodes = new ArrayList<>();
    private final MemorySystemd systemd = new MemorySystemd();
    private Path directory;
    private MusterCluster etcd;
    private KeyspaceClient client;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        etcd = MusterCluster.builder().directory(directory.resolve("etcd")).start();
        client = Clients.of(etcd);
        Registry registry = new Registry(client, ROOT);
        registry.put("a.service", UnitFile.parse(SLEEP), TargetState.LAUNCHED);
        registry.put("g.service", UnitFile.parse(SLEEP + "[X-Fleet]\nGlobal=true\n"), TargetState.LAUNCHED);
    }

    @AfterEach
    void stop() {
        nodes.forEach(FleetNode::halt);
        client.close();
        etcd.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.2", FIRST})
    void aCloneRunsNothingAndLeavesTheRegistrationAlone(String address) throws Exception {
        launch("first", FIRST, TTL, systemd);
        awaitUnits(systemd);
        String registration = registration();

        MemorySystemd cloned = new MemorySystemd();
        FleetNode clone = launch("clone", address, TTL, cloned);
        await(clone, Level.FAILED);
        String text = clone.condition().text();
        assertTrue(text.contains("at " + FIRST + " is") && text.contains("this one, at " + address), text);
        Eventually.await("doctor reports it", () -> diagnosis().contains(FIRST + " and " + address));

        clone.leave();
        assertEquals(List.of(), cloned.calls());
        assertEquals(registration, registration());
        assertTrue(new Registry(client, ROOT).unit("a.service").orElseThrow().isOn("m1"));
        Eventually.await("doctor no longer reports it", () -> !diagnosis().contains("machine-id"));
    }

    @Test
    void aCloneRegistersOnceTheOtherMachineIsGone() {
        FleetNode first = launch("first", FIRST, TTL, systemd);
        await(first, Level.OK);
        MemorySystemd cloned = new MemorySystemd();
        await(launch("clone", "10.0.0.2", TTL, cloned), Level.FAILED);

        first.leave();
        awaitUnits(cloned);
    }

    @Test
    void aRestartedDaemonContinuesAtOnce() {
        FleetNode first = launch("first", FIRST, LONG, systemd);
        awaitUnits(systemd);
        first.halt();

        await(launch("first", "10.0.0.2", LONG, systemd), Level.OK);
        assertEquals(
                "10.0.0.2", new Machines(client, ROOT).find("m1").orElseThrow().ip());
        assertFalse(systemd.calls().contains("stop a.service"));
    }

    @Test
    void aRebootWithANewAddressIsNoDuplicate() {
        FleetNode first = launch("first", FIRST, TTL, systemd);
        await(first, Level.OK);
        first.halt();

        FleetNode rebooted = launch("rebooted", "10.0.0.2", TTL, systemd);
        Eventually.await("it registers", () -> {
            Level level = rebooted.condition().level();
            assertNotEquals(Level.FAILED, level);
            return level == Level.OK;
        });
    }

    @Test
    void anUpgradeTakesOverTheRegistrationOfItsPredecessor() throws IOException {
        Files.createDirectory(directory.resolve("first"));
        registerAsFleet(FIRST);
        await(launch("first", FIRST, LONG, systemd), Level.OK);
    }

    @Test
    void registersAgainAfterItsKeyHasGone() {
        await(launch("first", FIRST, TTL, systemd), Level.OK);
        String registration = registration();
        new FleetKeys(client, ROOT).remove(OBJECT);
        Eventually.await("it is back", () -> registration().equals(registration));
    }

    @Test
    void stopsItsUnitsForADaemonThatOverwritesItsRegistration() {
        FleetNode first = launch("first", FIRST, TTL, systemd);
        awaitUnits(systemd);

        Eventually.await("the units stop", () -> {
            registerAsFleet(FIRST);
            return !systemd.isRunning("a.service") && !systemd.isRunning("g.service");
        });
        assertEquals(Level.FAILED, first.condition().level());
    }

    private void registerAsFleet(String address) {
        new FleetKeys(client, ROOT).set(OBJECT, "{\"ID\":\"m1\",\"PublicIP\":\"" + address + "\"}", LONG);
    }

    private String registration() {
        return client.read(OBJECT).flatMap(FleetKeys::value).orElse("");
    }

    private String diagnosis() {
        try {
            return Probe.get(etcd.clientUrls().getFirst().resolve("/muster/doctor"))
                    .body();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private FleetNode launch(String units, String address, Duration ttl, MemorySystemd on) {
        var machine = new Machine("m1", address, Map.of());
        var settings = new FleetNode.Settings(
                ROOT,
                machine,
                ttl,
                Duration.ofMillis(200),
                directory.resolve(units),
                false,
                false,
                false,
                false,
                directory.resolve("removed"));
        var node = new FleetNode(settings, client, on);
        nodes.add(node);
        node.start();
        return node;
    }

    private static void await(FleetNode node, Level level) {
        Eventually.await("the condition is " + level, () -> node.condition().level() == level);
    }

    private static void awaitUnits(MemorySystemd on) {
        Eventually.await("the units run", () -> on.isRunning("a.service") && on.isRunning("g.service"));
    }
}
