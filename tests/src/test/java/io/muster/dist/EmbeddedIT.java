package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.muster.embedded.MusterCluster;
import io.muster.testing.Eventually;
import io.muster.testing.Prerequisites;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;

/// The library's jar, as users get it.
@Tag("ci")
class EmbeddedIT {
    @Test
    void bringsNoClassesOrSettingsThatCouldClash() throws Exception {
        try (JarFile jar = new JarFile(location(MusterCluster.class))) {
            assertEquals(
                    List.of(),
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(
                                    name -> !name.matches(
                                            ".*/|io/muster/(embedded|shaded)/.*|META-INF/(services/io.muster.shaded.*|(?!services/).*)"))
                            .toList());
        }
    }

    @Test
    void listsTheLicensesOfItsLibraries() throws Exception {
        try (JarFile jar = new JarFile(location(MusterCluster.class))) {
            assertNotNull(jar.getEntry("META-INF/THIRD-PARTY.txt"));
        }
    }

    @Test
    void aHundredClustersLeakNothing(@TempDir Path directory) throws URISyntaxException {
        Prerequisites.program("etcdctl", "etcd-client");
        String classPath = String.join(
                ":",
                location(EmbeddedHost.class),
                location(MusterCluster.class),
                location(RocksDB.class),
                location(Logger.class));
        Command host = Command.run(
                directory,
                Map.of("ETCDCTL_API", "3"),
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xms256m",
                        "-Xmx256m",
                        "-XX:+AlwaysPreTouch",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:TrimNativeHeapInterval=1000",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        classPath,
                        EmbeddedHost.class.getName()),
                Duration.ofMinutes(15));
        assertEquals(0, host.exitCode(), host::toString);
        assertFalse(host.errors().contains("Javalin"), host::errors);
    }

    @Test
    void jetcdKeepsItsWatchAndLeaseWhenTheLeaderStops() throws Exception {
        ByteSequence key = ByteSequence.from("key", StandardCharsets.UTF_8);
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        try (MusterCluster cluster = MusterCluster.builder().members(3).start();
                Client client = Client.builder().endpoints(cluster.clientUrls()).build()) {
            long lease = client.getLeaseClient().grant(600).get().getID();
            long revision = client.getKVClient()
                    .put(key, key, PutOption.builder().withLeaseId(lease).build())
                    .get()
                    .getHeader()
                    .getRevision();
            client.getWatchClient()
                    .watch(
                            key,
                            WatchOption.builder().withRevision(revision).build(),
                            response -> events.addAll(response.getEvents()));
            Eventually.await("the put event", () -> events.size() == 1);

            cluster.leader().stop();
            cluster.awaitReady();
            client.getLeaseClient().revoke(lease).get();

            Eventually.await("the delete event", () -> events.size() == 2);
            assertEquals(
                    List.of(WatchEvent.EventType.PUT, WatchEvent.EventType.DELETE),
                    events.stream().map(WatchEvent::getEventType).toList());
        }
    }

    private static String location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }
}
