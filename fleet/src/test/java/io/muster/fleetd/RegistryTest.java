package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.json.JsonValue;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registration;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.fleetd.store.KnownUnits;
import io.muster.fleetd.store.Leadership;
import io.muster.fleetd.store.UnusedFiles;
import io.muster.keyspace.Key;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class RegistryTest {
    private static final String MACHINE = "0a1b2c3d0a1b2c3d0a1b2c3d0a1b2c3d";
    private static final String OTHER = "1a1b2c3d0a1b2c3d0a1b2c3d0a1b2c3d";
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final UnitFile FILE = UnitFile.parse("[Service]\nExecStart=/bin/echo <a>\n");

    /// This suite uses Debian's etcd, on which fleetd must run too.
    private final Path program = Prerequisites.program("etcd", "etcd-server");

    private final URI url = URI.create("http://127.0.0.1:" + Ports.free());
    private Process etcd;
    private KeyspaceClient client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        etcd = new ProcessBuilder(
                        program.toString(),
                        "--enable-v2=true",
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=http://127.0.0.1:" + Ports.free())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("etcd.log").toFile())
                .start();
        Eventually.await("etcd", () -> Probe.get(url.resolve("/health")).body().contains("true"));
        client = Clients.of(url);
    }

    @AfterAll
    void stop() {
        client.close();
        etcd.destroyForcibly().onExit().join();
    }

    private String value(String key) throws IOException, InterruptedException {
        return JsonValue.parse(Probe.get(URI.create(url + "/v2/keys" + key)).body())
                .member("node")
                .orElseThrow()
                .text("value");
    }

    @Test
    void aUnitIsReadBackWithItsStates() throws Exception {
        var registry = new Registry(client, Key.of("/units"));
        assertEquals(List.of(), registry.units());
        registry.put("a.service", FILE, TargetState.LAUNCHED);
        assertEquals("launched", value("/units/job/a.service/target-state"));
        assertTrue(value("/units/job/a.service/object").startsWith("{\"Name\":\"a.service\",\"UnitHash\":["));
        assertEquals(
                "{\"Raw\":\"[Service]\\nExecStart=/bin/echo \\u003ca\\u003e\\n\"}",
                value("/units/unit/" + FILE.hash()));

        assertTrue(registry.place("a.service", MACHINE));
        assertFalse(registry.place("a.service", OTHER), "it has a machine");
        assertEquals(
                TargetState.INACTIVE, registry.unit("a.service").orElseThrow().current());
        var status = new UnitStatus("a.service", MACHINE, FILE.hash(), "loaded", "active", "running", "");
        registry.report(status, TTL);
        assertEquals(List.of(status), registry.statuses());
        assertEquals(
                TargetState.LOADED, registry.unit("a.service").orElseThrow().current());
        registry.beat("a.service", MACHINE, TTL);
        assertEquals(TargetState.LAUNCHED, registry.units().getFirst().current());

        registry.endBeat("a.service", OTHER);
        assertFalse(registry.unplace("a.service", OTHER));
        assertEquals(TargetState.LAUNCHED, registry.units().getFirst().current(), "another machine changes nothing");
        assertTrue(registry.destroy("a.service"));
        assertFalse(registry.destroy("a.service"));
    }

    @Test
    void aUnitMovesOnlyFromWhereItIsAndToAnOpenMachine() {
        var registry = new Registry(client, Key.of("/moves"));
        var machines = new Machines(client, Key.of("/moves"));
        registry.put("a.service", FILE, TargetState.LAUNCHED);
        assertTrue(registry.place("a.service", MACHINE));
        assertFalse(registry.move("a.service", MACHINE, OTHER), "it is not up");
        machines.announce(new Registration(new Machine(OTHER, "10.0.0.2", Map.of()), false, ""), TTL);
        machines.close(OTHER);
        assertFalse(registry.move("a.service", MACHINE, OTHER));
        assertTrue(registry.unit("a.service").orElseThrow().isOn(MACHINE));
        machines.open(OTHER);
        assertTrue(registry.move("a.service", MACHINE, OTHER));
        assertFalse(registry.move("a.service", MACHINE, OTHER));
        assertTrue(registry.unit("a.service").orElseThrow().isOn(OTHER));
    }

    @Test
    void aStateThatIsNoWordIsInactiveAndCanBeDestroyed() throws Exception {
        var registry = new Registry(client, Key.of("/words"));
        registry.put("a.service", FILE, TargetState.LOADED);
        URI key = URI.create(url + "/v2/keys/words/job/a.service/target-state?value=running");
        assertEquals(200, Probe.send("PUT", key, "").statusCode());
        assertEquals(
                TargetState.INACTIVE, registry.unit("a.service").orElseThrow().desired());
        assertTrue(registry.destroy("a.service"));
    }

    @Test
    void unitsThatSomebodyRemovesAllAtOnceAreKnownNoMore() throws Exception {
        var registry = new Registry(client, Key.of("/cleared"));
        var known = new KnownUnits(client, Key.of("/cleared"), registry.files(), true);
        registry.put("a.service", FILE, TargetState.LOADED);
        registry.put("b.service", FILE, TargetState.LOADED);
        assertEquals(2, known.all().size());
        URI units = URI.create(url + "/v2/keys/cleared/job?recursive=true");
        assertEquals(200, Probe.send("DELETE", units, "").statusCode());
        assertEquals(KnownUnits.Concern.THIS_MACHINE, known.follow(MACHINE));
        assertEquals(List.of(), known.all());
    }

    @Test
    void whatAnEndedWatchMissedIsReadAnew() {
        Key root = Key.of("/missed");
        var registry = new Registry(client, root);
        try (KeyspaceClient own = Clients.of(url)) {
            var known = new KnownUnits(own, root, registry.files(), true);
            assertEquals(List.of(), known.all());
            registry.put("a.service", FILE, TargetState.LAUNCHED);
            assertEquals(List.of(), known.all(), "nobody has followed yet");
            own.endWatches();
            assertEquals(KnownUnits.Concern.THIS_MACHINE, known.follow(MACHINE));
            assertEquals(registry.scheduled(), known.all());
        }
    }

    @Test
    void aUnitOfAMegabyteIsKeptWhole() {
        var registry = new Registry(client, Key.of("/large"));
        String line = "Environment=\"A=%s\"\n".formatted("% ü".repeat(200));
        UnitFile large = UnitFile.parse("[Service]\nExecStart=/bin/true\n" + line.repeat((1 << 20) / line.length()));
        registry.put("a.service", large, TargetState.LOADED);
        assertEquals(large, registry.unit("a.service").orElseThrow().file());
    }

    @Test
    void aFileGoesWhenNoUnitHasItForTwoSweeps() throws Exception {
        Key root = Key.of("/files");
        var registry = new Registry(client, root);
        var files = new UnusedFiles(client, root);
        UnitFile other = UnitFile.parse("[Service]\nExecStart=/bin/true\n");
        registry.put("a.service", FILE, TargetState.INACTIVE);
        registry.put("b.service", other, TargetState.INACTIVE);
        registry.destroy("b.service");
        URI file = URI.create(url + "/v2/keys/files/unit/" + other.hash());
        files.sweep();
        assertEquals(200, Probe.get(file).statusCode());
        files.sweep();
        assertEquals(404, Probe.get(file).statusCode());
        assertEquals(1, registry.units().size());
    }

    @Test
    void aNameNeverLeavesItsDirectory() {
        var registry = new Registry(client, Key.of("/names"));
        registry.put("a.service", FILE, TargetState.LOADED);
        assertThrows(IllegalArgumentException.class, () -> registry.destroy(".."));
        assertEquals(1, registry.units().size());
    }

    @Test
    void metadataOfTheApiCoversThatOfTheMachine() {
        var machines = new Machines(client, Key.of("/machines"));
        machines.announce(
                new Registration(new Machine(MACHINE, "10.0.0.1", Map.of("disk", "ssd", "zone", "a")), false, ""), TTL);
        machines.setMetadata(MACHINE, "disk", "");
        machines.setMetadata(MACHINE, "zone", "b");
        machines.setMetadata(OTHER, "zone", "b");
        assertEquals(List.of(new Machine(MACHINE, "10.0.0.1", Map.of("zone", "b"))), machines.list());
    }

    @Test
    void oneEngineLeadsUntilItResigns() {
        var one = new Leadership(client, Key.of("/lease"), MACHINE);
        var two = new Leadership(client, Key.of("/lease"), OTHER);
        assertTrue(one.renew(TTL));
        assertFalse(two.renew(TTL));
        assertTrue(one.renew(TTL));
        CompletableFuture<Void> end = CompletableFuture.runAsync(two::awaitEnd);
        assertThrows(TimeoutException.class, () -> end.get(100, TimeUnit.MILLISECONDS));
        assertTrue(one.renew(TTL), "to renew it is no end");
        assertThrows(TimeoutException.class, () -> end.get(100, TimeUnit.MILLISECONDS));
        one.resign();
        end.join();
        assertTrue(two.renew(TTL));
    }
}
