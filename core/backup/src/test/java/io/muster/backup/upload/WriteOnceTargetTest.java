package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.restore.Inventory;
import io.muster.common.cluster.Feature;
import io.muster.member.TestCluster;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class WriteOnceTargetTest {
    private static final int VERSION = Feature.APPEND_ONLY_BACKUP.version();

    @TempDir
    private Path root;

    private final TargetRules rules = new TargetRules();

    @Test
    void leadersTakeTurnsAlthoughEveryResponseIsLost() throws Exception {
        rules.locked = _ -> true;
        rules.repeats = true;
        try (BackedUpCluster cluster = start(3, VERSION)) {
            for (long leader : cluster.members.ids()) {
                cluster.members.makeLeader(leader);
                cluster.write(3);
                cluster.awaitBackup();
            }
            cluster.assertRestoresV2();
            for (long id : cluster.members.ids()) {
                Eventually.await("no findings", () -> cluster.findings(id).isEmpty());
            }
        }
    }

    @Test
    void objectsAndHeadsExpireOnceTheLockReleasesThem() throws Exception {
        rules.locked = _ -> true;
        try (BackedUpCluster cluster = start(1, VERSION)) {
            Full first = cluster.awaitBackup().snapshots().getFirst();
            cluster.write(1);
            cluster.retention = Duration.ofMinutes(2);
            List<String> oldHeads = objects(cluster, "/heads/");
            Full second = awaitSnapshotOnDay(cluster, 2).snapshots().getLast();
            assertTrue(objects(cluster, "/heads/").containsAll(oldHeads));
            rules.locked = name ->
                    name.contains("/heads/") && millisOf(name) >= second.time().toEpochMilli();
            Eventually.await(
                    "newer heads",
                    () -> objects(cluster, "/heads/").stream()
                                    .filter(rules.locked)
                                    .count()
                            > 9);

            var _ = awaitSnapshotOnDay(cluster, 6);

            Eventually.await(
                    "the expiry", () -> !cluster.awaitBackup().snapshots().contains(first));
            Eventually.await(
                    "no old heads", () -> objects(cluster, "/heads/").stream().noneMatch(oldHeads::contains));
            Eventually.await("no findings", () -> cluster.findings(1).isEmpty());
            cluster.assertRestoresV2();
        }
    }

    @Test
    void format1IsWrittenUntilTheClusterVersionRises() throws Exception {
        try (BackedUpCluster cluster = start(1, VERSION - 1)) {
            cluster.write(1);
            Inventory old = cluster.awaitBackup();
            assertEquals(List.of(), objects(cluster, "/heads/"));
            assertTrue(old.changes().stream().noneMatch(each -> each.point().isKnown()));
            cluster.stopBackup(1);
            cluster.members.stop(1);
            rules.locked = _ -> true;
            cluster.members.limitVersion(1, VERSION);
            cluster.members.startMember(1);
            cluster.write(1);
            awaitVersion(cluster, VERSION);
            cluster.startBackup(1);

            Inventory continued = cluster.awaitBackup();

            assertEquals(old.id(), continued.id());
            assertEquals(old.snapshots(), continued.snapshots());
            assertTrue(continued.head().orElseThrow().isAppendOnly());
            // The head of format 1 stays, so only this object keeps 0.3.0 from restoring the state before the upgrade.
            assertEquals(1, objects(cluster, "-19700101T000000.000Z-from1.log").size());
            cluster.assertRestoresV2();
        }
    }

    // A cluster stays at an earlier version while one of its initial members has never started.
    @Test
    void aWriteOnceTargetGetsFormat2AtAnyClusterVersion() throws Exception {
        rules.locked = _ -> true;
        try (BackedUpCluster cluster = start(1, VERSION - 1)) {
            cluster.write(1);
            assertTrue(cluster.awaitBackup().head().orElseThrow().isAppendOnly());
            cluster.assertRestoresV2();
        }
    }

    private BackedUpCluster start(int size, int version) throws IOException {
        var cluster = new BackedUpCluster(root, root, TestCluster.startStableAt(version, root, size, 10_000));
        cluster.host = rules;
        awaitVersion(cluster, version);
        cluster.members.ids().forEach(cluster::startBackup);
        cluster.awaitBackup();
        return cluster;
    }

    private static long millisOf(String head) {
        return Long.MAX_VALUE - Long.parseLong(head.replaceFirst(".*/\\d+-(\\d+)-.*", "$1"));
    }

    private static void awaitVersion(BackedUpCluster cluster, int version) {
        Eventually.await("the cluster version", () -> cluster.members.ids().stream()
                .allMatch(id -> cluster.members.member(id).cluster().version() == version));
    }

    private static Inventory awaitSnapshotOnDay(BackedUpCluster cluster, int day) throws IOException {
        List<Full> before = cluster.awaitBackup().snapshots();
        cluster.stopBackup(1);
        cluster.clockAhead = Duration.ofDays(day);
        cluster.startBackup(1);
        Eventually.await(
                "a snapshot",
                () -> !before.contains(cluster.awaitBackup().snapshots().getLast()));
        return cluster.awaitBackup();
    }

    private static List<String> objects(BackedUpCluster cluster, String part) {
        return Eventually.await(
                "a listing",
                Duration.ofSeconds(30),
                () -> {
                    Path target = cluster.target.toRealPath();
                    try (Stream<Path> files = Files.walk(target)) {
                        return files.map(file -> target.relativize(file).toString())
                                .filter(name -> name.contains(part))
                                .toList();
                    }
                },
                _ -> true);
    }
}
