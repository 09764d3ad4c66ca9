package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.MachineServer;
import io.muster.embedded.MusterCluster;
import io.muster.fleet.json.JsonValue;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.Key;
import io.muster.testing.Eventually;
import io.muster.testing.TestJvm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A daemon in its own JVM, whose heap is smaller than the units that were stored without any limit.
@Tag("integration")
class HeapTest {
    private static final Key ROOT = Key.of("/fleet");
    private static final int UNITS = 100;

    /// Takes the URL of etcd and a directory, in which it writes the API's port.
    static final class Daemon {
        public static void main(String[] arguments) throws Exception {
            var options = new Options(
                    Map.of(
                            "etcd_servers",
                            arguments[0],
                            "etcd_key_prefix",
                            ROOT.path(),
                            "etcd_request_timeout",
                            "30",
                            "units_directory",
                            arguments[1] + "/units",
                            "api_open",
                            "true"),
                    MachineServer.of(""));
            var node = new RunningNode("m1", () -> options, new MemorySystemd());
            node.api().listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            node.start();
            Files.writeString(
                    Path.of(arguments[1], "port"), String.valueOf(node.api().port()));
        }
    }

    @Test
    void runsAndListsMoreUnitsThanFitInHeap(@TempDir Path directory) throws Exception {
        try (var etcd = MusterCluster.builder()
                        .directory(directory.resolve("etcd"))
                        .start();
                KeyspaceClient client = Clients.of(etcd)) {
            var registry = new Registry(client, ROOT);
            String filler = ("Environment=A=" + "x".repeat(2000) + "\n").repeat(200);
            for (int i = 0; i < UNITS; i++) {
                String name = "u" + i + ".service";
                UnitFile file =
                        UnitFile.parse("[X-Fleet]\nGlobal=" + (i % 2 == 0) + "\n[Service]\nUser=" + i + "\n" + filler);
                Eventually.await("it is stored", () -> {
                    registry.put(name, file, TargetState.LAUNCHED);
                    return true;
                });
            }
            // A larger old generation avoids constant full collections.
            var options = List.of("-Xmx32m", "-Xmn4m", "-XX:+ExitOnOutOfMemoryError");
            String url = etcd.clientUrls().getFirst().toString();
            Process daemon = new ProcessBuilder(TestJvm.command(options, Daemon.class, url, directory.toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("log").toFile())
                    .start();
            try {
                Eventually.await(
                        "the last unit or the daemon's exit",
                        Duration.ofMinutes(3),
                        () -> Files.exists(directory.resolve("units/u99.service.started")) || !daemon.isAlive());
                assertTrue(daemon.isAlive(), Files.readString(directory.resolve("log")));
                String units = "http://127.0.0.1:" + Files.readString(directory.resolve("port")) + "/fleet/v1/units";
                assertEquals(
                        UNITS,
                        JsonValue.parse(Probe.get(URI.create(units)).body())
                                .member("units")
                                .orElseThrow()
                                .items()
                                .size());
                String refusal = Probe.send(
                                "PUT",
                                URI.create(units + "/more.service"),
                                "{\"options\":[{\"section\":\"Service\",\"name\":\"User\"}]}")
                        .body();
                assertTrue(refusal.contains("the limit is 33554432"), refusal);
            } finally {
                daemon.destroyForcibly().waitFor();
            }
        }
    }
}
