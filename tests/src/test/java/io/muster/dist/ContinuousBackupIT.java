package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.testing.Eventually;
import io.muster.testing.Prerequisites;
import io.muster.testing.S3Server;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The loss of a whole cluster that backs up to a real S3 server, with encryption.
@Tag("ci")
class ContinuousBackupIT {
    private static final Duration LAG = Duration.ofSeconds(Long.getLong("backup.lag", 4));
    private static final long OUTAGE_SECONDS = Long.getLong("backup.outage", 3 * LAG.toSeconds());
    private static final Duration PATIENCE = Duration.ofMinutes(3).plusSeconds(OUTAGE_SECONDS);
    private static final String ETCD = Image.current().program("etcd").toString();
    private static final String ETCDCTL = Image.current().program("etcdctl").toString();

    @TempDir
    private Path directory;

    private final Map<String, Instant> acknowledged = new LinkedHashMap<>();
    private final String passphrase = UUID.randomUUID().toString();
    private int attempts;

    @Test
    void theRestoredClusterHasTheAcknowledgedWrites() throws IOException {
        Prerequisites.program("weed");
        Prerequisites.program("gpg", "gpg");
        Prerequisites.program("etcdctl", "etcd-client");
        String key = "--backup-key-file=" + Files.writeString(directory.resolve("key"), passphrase + "\n");
        Path data = Files.createDirectory(directory.resolve("cluster"));
        try (S3Server s3 = new S3Server(directory.resolve("s3"));
                StaticCluster cluster = StaticCluster.start(
                        s3.client(
                                ETCD,
                                "--backup-url=" + s3.url("prod"),
                                key,
                                "--backup-max-lag=" + LAG.toSeconds() + "s",
                                "--debug"),
                        data,
                        3)) {
            s3.awaitReady();
            writeUntilBackedUp(cluster);
            killLeader(cluster);
            s3.stop();
            writeUntil(cluster, () -> cluster.leaderClient().metric("muster_backup_age_seconds") > OUTAGE_SECONDS);
            assertTrue(cluster.leaderClient().get(Diagnosis.PATH).body().contains("backup-age"));
            assertTrue(cluster.leaderClient().metric("muster_backup_failures_total") > 0);
            assertEquals(LAG.toSeconds(), (long) cluster.leaderClient().metric("muster_backup_max_lag_seconds"));
            cluster.process(cluster.leader()).kill();
            s3.restart();
            Instant covered = writeUntilBackedUp(cluster);
            IntStream.range(0, 3).forEach(member -> cluster.process(member).kill());
            for (int member = 0; member < 3; member++) {
                String log = cluster.process(member).output();
                assertFalse(log.contains(s3.secret()) || log.contains(passphrase) || log.contains("Signature="));
                Directories.delete(data.resolve("member" + member));
            }
            // Two restored members form a cluster only if their states are identical.
            for (int member = 0; member < 2; member++) {
                List<String> restore =
                        new ArrayList<>(s3.client(ETCDCTL, "backup", "restore", "--backup-url=" + s3.url("prod"), key));
                restore.addAll(cluster.identityFlags(member));
                succeed(restore);
            }
            cluster.become(List.of(ETCD, "--backup-url=" + directory.resolve("next"), key));
            cluster.restart(0);
            cluster.restart(1);
            assertHasWritesBefore(covered, cluster.leaderClient());
            assertEtcdRestoresASnapshot();
        }
    }

    private void assertHasWritesBefore(Instant covered, V2Client member) {
        Set<String> found = new HashSet<>();
        Eventually.await("the keys", () -> {
            found.addAll(member.get("/v2/keys/?quorum=true").json().findValuesAsText("key"));
            return !found.isEmpty()
                    && found.addAll(member.postJson("/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}")
                            .json()
                            .findValuesAsText("key"));
        });
        acknowledged.values().removeIf(covered::isBefore);
        assertFalse(acknowledged.isEmpty());
        assertEquals(
                List.of(),
                acknowledged.keySet().stream()
                        .filter(key -> !found.contains(key))
                        .toList());
    }

    private void assertEtcdRestoresASnapshot() {
        Path snapshot = Eventually.await(
                "a snapshot",
                PATIENCE,
                () -> {
                    try (Stream<Path> files = Files.walk(directory.resolve("next"))) {
                        return files.filter(file -> file.toString().endsWith(".db.gpg"))
                                .findFirst()
                                .orElseThrow();
                    }
                },
                _ -> true);
        succeed(List.of(
                "gpg",
                "--homedir=" + directory,
                "--no-autostart",
                "--batch",
                "--passphrase-file=key",
                "--output=keys.db",
                "--decrypt",
                snapshot.toString()));
        succeed(List.of("env", "ETCDCTL_API=3", "etcdctl", "snapshot", "restore", "keys.db"));
    }

    private void killLeader(StaticCluster cluster) {
        int leader = cluster.leader();
        cluster.process(leader).kill();
        cluster.restart(leader);
        writeUntilBackedUp(cluster);
        cluster.awaitHealthy();
    }

    /// Returns the time up to which the backup claims to be complete, once that is within the lag.
    private Instant writeUntilBackedUp(StaticCluster cluster) {
        Instant began = Instant.now();
        return Eventually.await(
                "the backup",
                PATIENCE,
                () -> {
                    write(cluster);
                    return Instant.now()
                            .minusMillis((long) (1000 * cluster.leaderClient().metric("muster_backup_age_seconds")));
                },
                covered -> covered.isAfter(began.plusSeconds(1))
                        && covered.isAfter(Instant.now().minus(LAG)));
    }

    private void writeUntil(StaticCluster cluster, Callable<Boolean> condition) {
        Eventually.await("the outage", PATIENCE, () -> {
            write(cluster);
            return condition.call();
        });
    }

    private void write(StaticCluster cluster) throws IOException {
        V2Client member = cluster.leaderClient();
        String v2 = "/key" + attempts++;
        String v3 = Base64.getEncoder().encodeToString(v2.getBytes(StandardCharsets.UTF_8));
        if (member.set(v2, "value").ok()) {
            acknowledged.put(v2, Instant.now());
        }
        if (member.postJson("/v3/kv/put", "{\"key\":\"" + v3 + "\"}").ok()) {
            acknowledged.put(v3, Instant.now());
        }
    }

    private void succeed(List<String> command) {
        Command result = Command.run(directory, Map.of(), command, PATIENCE);
        assertEquals(0, result.exitCode(), result.errors());
    }
}
