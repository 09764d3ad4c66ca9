package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.S3Server;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The continuous backup of the previous release, before and after a rolling upgrade. That release is the
/// distribution in `-Dmuster.previous=DIR`, or else this one.
@Tag("programs")
class BackupUpgradeIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    private final Image current = Image.current();
    private final Image previous = new Image(
            Path.of(System.getProperty("muster.previous", current.home().toString())));
    private final Set<String> keys = new TreeSet<>();

    @Test
    void theBackupRestoresWholeAndContinues() throws IOException {
        Prerequisites.program("weed");
        Files.writeString(directory.resolve("key"), UUID.randomUUID() + "\n");
        Path data = Files.createDirectory(directory.resolve("cluster"));
        try (S3Server s3 = new S3Server(directory.resolve("s3"));
                StaticCluster cluster = StaticCluster.start(member(s3, previous), data, 3)) {
            s3.awaitReady();
            write(cluster.leaderClient());
            assertRestoresAllKeys(s3, cluster, previous);
            write(cluster.leaderClient());
            assertRestoresAllKeys(s3, cluster, current);

            replace(cluster, 0, member(s3, current));
            replace(cluster, 0, member(s3, previous));
            replace(cluster, 0, member(s3, current));
            replace(cluster, 1, member(s3, current));
            // Going back is possible until the last member is upgraded.
            assertRestoresAllKeys(s3, cluster, previous);
            replace(cluster, 2, member(s3, current));
            Eventually.await(
                    "the new cluster version",
                    LIMIT,
                    () -> cluster.leaderClient().metric("muster_cluster_version") == ClusterRecord.LATEST_VERSION);
            write(cluster.leaderClient());
            assertRestoresAllKeys(s3, cluster, current);
            String diagnosis = cluster.leaderClient().get(Diagnosis.PATH).body();
            assertFalse(diagnosis.contains("backup-conflict"), diagnosis);
        }
    }

    private List<String> member(S3Server s3, Image release) {
        return s3.client(release.program("etcd").toString(), target(s3), key(), "--backup-max-lag=2s");
    }

    private static String target(S3Server s3) {
        return "--backup-url=" + s3.url("prod");
    }

    private String key() {
        return "--backup-key-file=" + directory.resolve("key");
    }

    private void replace(StaticCluster cluster, int member, List<String> command) {
        cluster.process(member).close();
        write(cluster.client((member + 1) % cluster.size()));
        cluster.become(command);
        cluster.restart(member);
        cluster.awaitHealthy();
    }

    private void write(V2Client client) {
        String key = "/key" + keys.size();
        String put = "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)) + "\"}";
        Eventually.await(
                "the writes of " + key,
                LIMIT,
                () -> client.set(key, "value").ok()
                        && client.postJson("/v3/kv/put", put).ok());
        keys.add(key);
    }

    private void assertRestoresAllKeys(S3Server s3, StaticCluster cluster, Image release) {
        Instant written = Instant.now();
        Eventually.await("the backup", LIMIT, () -> Instant.now()
                .minusMillis((long) (1000 * cluster.leaderClient().metric("muster_backup_age_seconds")))
                .isAfter(written.plusSeconds(1)));

        String peerUrl = "http://127.0.0.1:" + Ports.free();
        List<String> identity = List.of(
                "--name=restored",
                "--data-dir=" + directory.resolve("restored" + keys.size()),
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=restored=" + peerUrl);
        List<String> restore = new ArrayList<>(
                s3.client(release.program("etcdctl").toString(), "backup", "restore", target(s3), key()));
        restore.addAll(identity);
        Command result = Command.run(directory, Map.of(), restore, LIMIT);
        assertEquals(0, result.exitCode(), result.errors());

        V2Client client = new V2Client("http://127.0.0.1:" + Ports.free());
        List<String> start = new ArrayList<>(List.of(
                release.program("etcd").toString(),
                "--listen-peer-urls=" + peerUrl,
                "--listen-client-urls=" + client.base(),
                "--advertise-client-urls=" + client.base()));
        start.addAll(identity);
        try (ServerProcess _ = ServerProcess.start("restored", directory, Map.of(), start)) {
            Eventually.await("the restored member", LIMIT, client::healthy);
            assertEquals(List.copyOf(keys), keysOfV2(client));
            assertEquals(List.copyOf(keys), keysOfV3(client));
        }
    }

    private static List<String> keysOfV2(V2Client client) {
        return Eventually.await("a read", LIMIT, () -> client.get("/v2/keys/?sorted=true"), V2Client.Reply::ok)
                .json()
                .findValuesAsText("key");
    }

    private static List<String> keysOfV3(V2Client client) {
        String all = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
        return Eventually.await("a read", LIMIT, () -> client.postJson("/v3/kv/range", all), V2Client.Reply::ok)
                .json()
                .findValuesAsText("key")
                .stream()
                .map(key -> new String(Base64.getDecoder().decode(key), UTF_8))
                .toList();
    }
}
