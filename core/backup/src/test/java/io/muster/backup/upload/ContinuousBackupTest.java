package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.lineage.TimelineDrop;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.cluster.Feature;
import io.muster.common.etcd.BackupUrl;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.member.CommittedLog;
import io.muster.member.TestCluster;
import io.muster.member.backup.BackupKey;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.storage.DataDirCopy;
import io.muster.storage.Directories;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ContinuousBackupTest {
    @TempDir
    private Path root;

    @Test
    void restoresAHundredRevisionsAcrossLeaderChanges() throws Exception {
        Random random = new Random(1);
        try (BackedUpCluster cluster = new BackedUpCluster(root, 3)) {
            Eventually.await(
                    "v3",
                    () -> Feature.V3_API.isIn(
                            cluster.members.member(1).cluster().version()));
            V3Log v3 = cluster.members.member(1).v3();
            burst(v3, random);
            cluster.members.ids().forEach(cluster::startBackup);
            long first = cluster.awaitBackup().snapshots().getFirst().revision();
            for (int round = 0; round < 6; round++) {
                burst(v3, random);
                cluster.write(1);
                cluster.members.makeLeader(1 + round % 3);
            }
            long last = cluster.awaitBackup().periods().getLast().lastRevision();
            assertTrue(last - first > 100);
            TestCluster.await(v3.linearize());
            for (long revision :
                    random.longs(first, last + 1).distinct().limit(100).toArray()) {
                MvccStore restored =
                        cluster.restore(new RestorePoint.AtRevision(revision)).v3();
                assertEquals(revision, restored.state().revision());
                assertEquals(keys(v3.view(), revision), keys(restored.view(), 0));
            }
            assertEquals(
                    v3.state(), cluster.restore(new RestorePoint.Newest()).v3().state());
            cluster.assertRestoresV2();
        }
    }

    @Test
    void aFollowerUploadsIfTheLeaderDoesNot() throws Exception {
        try (BackedUpCluster cluster = new BackedUpCluster(root, 3)) {
            cluster.startBackup(cluster.members.awaitFollower());
            cluster.awaitBackup();
            cluster.write(3);
            cluster.awaitBackup();
            cluster.assertRestoresV2();
        }
    }

    @Test
    void aReadOfTheLineageThatHangsDelaysNoUpload() throws Exception {
        var begun = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        try (BackedUpCluster cluster = new BackedUpCluster(root, 1)) {
            cluster.host = new BackupHost() {
                @Override
                public ObjectStore open(BackupUrl url, DiskReserve reserve) throws IOException {
                    return SYSTEM.open(url, reserve);
                }

                @Override
                public Worker start(String name, Runnable body) {
                    return SYSTEM.start(name, () -> {
                        if (name.equals("backup-lineage")) {
                            begun.complete(true);
                            var _ = released.join();
                        }
                        body.run();
                    });
                }
            };
            cluster.startBackup(1);
            try {
                Eventually.await("the read", begun::isDone);
                cluster.write(3);
                cluster.awaitBackup();
                cluster.assertRestoresV2();
            } finally {
                released.complete(true);
            }
        }
    }

    @Test
    void catchesUpAfterAnOutageAndARestartWithoutASnapshot() throws Exception {
        try (BackedUpCluster cluster = single(Duration.ZERO)) {
            List<Full> snapshots = cluster.awaitBackup().snapshots();
            cluster.setReachable(false);
            cluster.write(400);
            Eventually.await("the findings", () -> cluster.findings(1).equals(List.of("backup-age", "backup-target")));
            cluster.setReachable(true);
            Eventually.await("no findings", () -> cluster.findings(1).isEmpty());
            cluster.awaitBackup();
            cluster.stopBackup(1);
            cluster.members.stop(1);
            cluster.members.startMember(1);
            cluster.startBackup(1);
            cluster.write(1);
            assertEquals(snapshots, cluster.awaitBackup().snapshots());
            cluster.assertRestoresV2();
        }
    }

    @Test
    void beginsATimelineWhenTheLogIsGone() throws Exception {
        try (BackedUpCluster cluster = single(Duration.ZERO)) {
            long uploaded = stopAndReadIndex(cluster);
            Eventually.await("the log to be pruned", () -> {
                cluster.write(50);
                try (CommittedLog log = new CommittedLog(cluster.members.member(1), 0)) {
                    return log.firstIndex() > uploaded + 1;
                }
            });
            Instant lost = cluster.now();
            cluster.startBackup(1);
            assertEquals(2, cluster.awaitBackup().id().number());
            cluster.assertRestoresV2();
            assertThrows(IOException.class, () -> cluster.restore(new RestorePoint.AtTime(lost)));
        }
    }

    @Test
    void theLogIsKeptOnlyUpToALimit() throws Exception {
        try (BackedUpCluster cluster = new BackedUpCluster(root, 1);
                CommittedLog log = new CommittedLog(cluster.members.member(1), 10_000)) {
            Eventually.await("the log to be pruned", () -> {
                cluster.write(50);
                return log.firstIndex() > 1;
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 15})
    void aClusterFromACopyOfItsDiskGetsItsOwnTimeline(int writes) throws Exception {
        try (BackedUpCluster cluster = single(Duration.ZERO)) {
            DataDirCopy.make(cluster.members.dataDir(1), null, Files.createDirectory(root.resolve("copy")), true);
            cluster.write(10);
            stopAndReadIndex(cluster);
            cluster.members.stop(1);
            Directories.delete(cluster.members.dataDir(1));
            Files.move(root.resolve("copy"), cluster.members.dataDir(1));
            cluster.members.startMember(1);
            cluster.write(writes);
            cluster.startBackup(1);
            assertEquals(2, cluster.awaitBackup().id().number());
            assertThrows(IOException.class, cluster::assertRestoresV2);
            Inventory first = cluster.catalog().timelines().getFirst();
            var _ = new TimelineDrop(first.timeline().store(), cluster.key)
                    .perform(List.of(first.id().toString()), cluster.now());
            cluster.assertRestoresV2();
        }
    }

    @Test
    void aMissingObjectLeadsToANewSnapshot() throws Exception {
        try (BackedUpCluster cluster = single(Duration.ZERO)) {
            cluster.write(1);
            Inventory before = cluster.awaitBackup();
            cluster.stopBackup(1);
            Files.delete(cluster.target.resolve(
                    before.timeline().name(before.changes().getLast())));
            assertThrows(IOException.class, cluster::assertRestoresV2);
            cluster.startBackup(1);
            Eventually.await(
                    "a snapshot", () -> cluster.awaitBackup().snapshots().size() == 2);
            cluster.assertRestoresV2();
        }
    }

    @Test
    void retentionKeepsWhatItsPeriodNeeds() throws Exception {
        try (BackedUpCluster cluster = single(Duration.ofSeconds(2))) {
            Full first = cluster.awaitBackup().snapshots().getFirst();
            Eventually.await("the first snapshot to expire", () -> {
                cluster.write(1);
                return !cluster.awaitBackup().snapshots().contains(first);
            });
            Eventually.await("the changes before the oldest snapshot to expire", () -> {
                cluster.write(1);
                Inventory kept = cluster.awaitBackup();
                return kept.snapshots().size() > 1
                        && kept.changes().getFirst().index()
                                > kept.snapshots().getFirst().index();
            });
            stopAndReadIndex(cluster);

            Inventory kept = cluster.catalog().timelines().getLast();
            assertTrue(kept.snapshots().getFirst().time().isBefore(cluster.now().minus(cluster.retention)));
            assertEquals(1, kept.periods().size());
            // An older snapshot still leads to the newest state.
            Files.write(
                    cluster.target.resolve(kept.timeline().name(kept.snapshots().getLast())), new byte[9]);
            cluster.assertRestoresV2();
        }
    }

    @Test
    void aClockThatWasAheadDoesNotCutARestoreShort() throws Exception {
        try (BackedUpCluster cluster = single(Duration.ZERO)) {
            for (Duration error : List.of(Duration.ofHours(1), Duration.ZERO)) {
                cluster.members.setClock(1, error);
                Eventually.await("the log's clock", () -> {
                    cluster.write(1);
                    return Duration.between(
                                            cluster.now().plus(error),
                                            cluster.awaitBackup()
                                                    .changes()
                                                    .getLast()
                                                    .time())
                                    .toMinutes()
                            == 0;
                });
            }
            long index = cluster.restore(new RestorePoint.Newest()).v2().index();
            Instant time = cluster.now();
            cluster.write(1);
            cluster.awaitBackup();
            assertEquals(
                    index, cluster.restore(new RestorePoint.AtTime(time)).v2().index());
        }
    }

    @Test
    void aRollingRestartAddsAKey() throws Exception {
        try (BackedUpCluster cluster = new BackedUpCluster(root, 3)) {
            cluster.members.ids().forEach(cluster::startBackup);
            cluster.awaitBackup();
            cluster.key = Optional.of(BackupKey.read(
                    Files.writeString(root.resolve("key"), UUID.randomUUID().toString())));
            for (long id : cluster.members.ids()) {
                cluster.stopBackup(id);
                cluster.members.stop(id);
                cluster.members.startMember(id);
                cluster.startBackup(id);
                cluster.write(1);
                cluster.awaitBackup();
            }
            assertEquals(2, cluster.awaitBackup().id().number());
            cluster.assertRestoresV2();
        }
    }

    private BackedUpCluster single(Duration retention) throws IOException {
        BackedUpCluster cluster = new BackedUpCluster(root, 1);
        cluster.retention = retention;
        cluster.write(1);
        cluster.startBackup(1);
        cluster.awaitBackup();
        return cluster;
    }

    private static long stopAndReadIndex(BackedUpCluster cluster) throws IOException {
        cluster.awaitBackup();
        cluster.stopBackup(1);
        return cluster.members.member(1).status().index();
    }

    // Concurrent commands share log entries.
    private static void burst(V3Log v3, Random random) {
        Stream.generate(() -> v3.propose(command(random))).limit(60).toList().forEach(TestCluster::await);
    }

    private static V3Command command(Random random) {
        V3Command.Builder command = V3Command.newBuilder();
        ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(30));
        switch (random.nextInt(16)) {
            case 0, 1 -> command.getLeaseBuilder().getGrantBuilder().setID(1).setTTL(600);
            case 2 -> command.getLeaseBuilder().getRevokeBuilder().setID(1);
            case 3 -> command.getAuthBuilder().getRoleAddBuilder().setNameBytes(key);
            case 4, 5 -> command.getDeleteRangeBuilder().setKey(key).setRangeEnd(key.concat(key));
            default ->
                command.getPutBuilder()
                        .setKey(key)
                        .setValue(ByteString.copyFromUtf8("v" + random.nextInt()))
                        .setLease(random.nextInt(4) / 3);
        }
        return command.build();
    }

    private static Result<List<KeyValue>> keys(MvccView view, long revision) {
        try (view) {
            var all = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setRangeEnd(ByteString.copyFromUtf8("l"))
                    .setRevision(revision);
            return view.range(all.build(), Identity.getDefaultInstance(), ResponseMemory.UNLIMITED)
                    .map(RangeResponse::getKvsList);
        }
    }
}
