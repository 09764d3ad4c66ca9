package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.MachineServer;
import io.muster.common.tls.TlsFiles;
import io.muster.embedded.MusterCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.http.tls.SelfSigned;
import io.muster.keyspace.Key;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RunningNodeTest {
    private static final Key ROOT = Key.of("/_coreos.com/fleet");
    private static final UnitFile SLEEP = UnitFile.parse("[Service]\nExecStart=/bin/sleep 9\n");

    private final Map<String, String> given = new ConcurrentHashMap<>(
            Map.of("metadata", "disk=ssd", "public_ip", "10.0.0.1", "engine_reconcile_interval", "0.5"));
    private final MemorySystemd systemd = new MemorySystemd();

    private RunningNode launch(MusterCluster etcd, Path directory) throws Exception {
        given.put("etcd_servers", etcd.clientUrls().getFirst().toString());
        given.put("units_directory", directory.resolve("units").toString());
        RunningNode node = new RunningNode("m1", () -> new Options(given, MachineServer.of("")), systemd);
        node.start();
        return node;
    }

    private static void awaitMetadata(Machines machines, Map<String, String> metadata) {
        var expected = List.of(new Machine("m1", "10.0.0.1", metadata));
        Eventually.await("the machine has " + metadata, () -> machines.list().equals(expected));
    }

    @Test
    void newOptionsApplyWhileTheUnitsRunOn(@TempDir Path directory) throws Exception {
        try (MusterCluster etcd = MusterCluster.builder()
                        .directory(directory.resolve("etcd"))
                        .start();
                KeyspaceClient client = Clients.of(etcd)) {
            Registry registry = new Registry(client, ROOT);
            Machines machines = new Machines(client, ROOT);
            RunningNode node = launch(etcd, directory);
            registry.put("a\\x2d.service", SLEEP, TargetState.LAUNCHED);
            awaitLaunched(registry, "a\\x2d.service");

            given.put("metadata", "disk=hdd");
            node.reload();
            assertTrue(node.isConnected(), "the API goes on answering");
            awaitMetadata(machines, Map.of("disk", "hdd"));
            given.put("agent_ttl", "soon");
            given.put("metadata", "disk=tape");
            node.reload();
            given.remove("agent_ttl");
            given.put("metadata", "zone=b");
            node.look();
            awaitMetadata(machines, Map.of("zone", "b"));

            // a second unit shows that engine and agent work on
            registry.put("b.service", SLEEP, TargetState.LAUNCHED);
            awaitLaunched(registry, "b.service");
            assertEquals(List.of("start a\\x2d.service", "start b.service"), systemd.calls());
            assertState(node.state());
            node.leave();
            node.reload();
            assertEquals(List.of(), machines.list());
            node.api().close();
        }
    }

    @Test
    void aUnitLeavesAMachineThatIsNoLongerWhatItNeeds(@TempDir Path directory) throws Exception {
        try (MusterCluster etcd = MusterCluster.builder()
                        .directory(directory.resolve("etcd"))
                        .start();
                KeyspaceClient client = Clients.of(etcd)) {
            Registry registry = new Registry(client, ROOT);
            RunningNode node = launch(etcd, directory);
            UnitFile choosy = UnitFile.parse(SLEEP.text() + "[X-Fleet]\nMachineMetadata=disk=ssd\n");
            registry.put("a.service", choosy, TargetState.LAUNCHED);
            registry.put("b.service", SLEEP, TargetState.LAUNCHED);
            awaitLaunched(registry, "a.service");
            awaitLaunched(registry, "b.service");
            given.put("metadata", "disk=hdd");
            node.reload();
            Eventually.await(
                    "the unit has no machine",
                    () -> registry.unit("a.service").orElseThrow().machine().isEmpty());
            Eventually.await("it has stopped", () -> !systemd.isRunning("a.service"));
            assertTrue(systemd.isRunning("b.service"));
            node.leave();
            node.api().close();
        }
    }

    private static void awaitLaunched(Registry registry, String unit) {
        Eventually.await(
                unit + " is launched", () -> registry.unit(unit).orElseThrow().current() == TargetState.LAUNCHED);
    }

    private static void assertState(String line) {
        Map<String, String> states = new TreeMap<>();
        for (String unit : List.of("a\\\\x2d.service", "b.service")) {
            states.put(
                    unit,
                    "\"%s\":{\"LoadState\":\"loaded\",\"ActiveState\":\"active\",\"SubState\":\"running\","
                                    .formatted(unit)
                            + "\"MachineID\":\"m1\",\"UnitHash\":\"%s\",\"UnitName\":\"%s\"}"
                                    .formatted(SLEEP.hash(), unit));
        }
        assertEquals(
                "{\"Agent\":{\"Cache\":{\"TargetStates\":{\"a\\\\x2d.service\":\"launched\",\"b.service\":\"launched\"}}},"
                        + "\"UnitStatePublisher\":{\"Cache\":{" + String.join(",", states.values()) + "}},"
                        + "\"UnitStateGenerator\":{\"Subscribed\":[\"a\\\\x2d.service\",\"b.service\"]}}",
                line);
    }

    @Test
    void theKeyspaceMayAskForCertificates(@TempDir Path directory) throws Exception {
        TlsFiles own = SelfSigned.in(directory.resolve("tls"), List.of("127.0.0.1"), InstantSource.system());
        String certificate = String.valueOf(own.certificate());
        given.putAll(Map.of(
                "etcd_cafile", certificate,
                "etcd_certfile", certificate,
                "etcd_keyfile", String.valueOf(own.key())));
        try (MusterCluster etcd = MusterCluster.builder()
                .flags(
                        "--cert-file=" + certificate,
                        "--key-file=" + own.key(),
                        "--trusted-ca-file=" + certificate,
                        "--client-cert-auth")
                .start()) {
            RunningNode node = launch(etcd, directory);
            Eventually.await("the keyspace answers", node::isConnected);
            node.leave();
            node.api().close();
            assertTrue(etcd.clientUrls().getFirst().toString().startsWith("https:"));
        }
    }
}
