package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.V3Writes.fill;
import static io.muster.member.V3Writes.fingerprint;
import static io.muster.member.V3Writes.get;
import static io.muster.member.V3Writes.ok;
import static io.muster.member.V3Writes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.cluster.Feature;
import io.muster.common.tls.Digests;
import io.muster.keyspace.Read;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.keyspace.wire.V3Dump;
import io.muster.member.replica.StoredState;
import io.muster.mvcc.MvccState;
import io.muster.offline.Backup;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.MemberIdentity;
import io.muster.storage.SnapshotContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups, restores and forced starts of a member with v3 data on RocksDB.
@Tag("integration")
class V3BackupTest {
    @TempDir
    private Path root;

    @Test
    void aBackupOfARunningMemberHasEveryAcknowledgedWrite() throws IOException {
        try (TestCluster cluster = TestCluster.startStable(root, 1, 20)) {
            Member member = cluster.member(1);
            fill(member, "k", 50);
            var defragmented = member.v3().defragment();
            Path restored = root.resolve("restored");
            Backup.copy(cluster.dataDir(1), null, restored, _ -> {}, (backup, v3) -> {
                assertEquals(51, Objects.requireNonNull(v3).revision());
                StoredState.found(restored, null, identity(cluster), RestoredIndex.bump(backup.image()), v3);
            });
            ok(defragmented);
            long lost = put(member, "k0", "lost");
            startFrom(cluster, restored);
            assertContinuesAfter(lost, cluster);
        }
    }

    @Test
    void aSnapshotFileIsRestoredWithTheChosenBump() throws IOException {
        try (TestCluster cluster = TestCluster.startStable(root, 1)) {
            fill(cluster.member(1), "k", 3);
            cluster.set(1, "/v2", "too");
            SnapshotFile.Content file = SnapshotFile.read(save(cluster.member(1)));
            V3Dump v3 = file.v3().orElseThrow();
            for (long bump : List.of(0L, 1000L)) {
                Path restored = root.resolve("restored");
                StoredState.found(
                        restored, null, identity(cluster), RestoredIndex.bump(file.image(), bump), v3.bumpedBy(bump));
                startFrom(cluster, restored);
                assertEquals("value 2", get(cluster.member(1), "k2"));
                assertEquals("too", cluster.get(1, "/v2", Read.Consistency.LINEARIZABLE));
                assertEquals(
                        bump == 0 ? 0 : 4 + bump, cluster.member(1).v3().state().compactRevision());
                assertEquals(5 + bump, put(cluster.member(1), "k0", "new"));
            }
        }
    }

    @Test
    void aForcedStartKeepsTheKeysAndReusesNoRevision() throws IOException {
        try (TestCluster cluster = TestCluster.startStable(root, 1)) {
            fill(cluster.member(1), "k", 3);
            // The forced start goes by the version on disk.
            assertTrue(Feature.V3_API.isIn(
                    DataDir.inspect(cluster.dataDir(1)).orElseThrow().clusterVersion()));
            cluster.stop(1);
            cluster.startAlone(1);
            assertContinuesAfter(1000, cluster);
        }
    }

    private static void assertContinuesAfter(long seen, TestCluster cluster) {
        MvccState state = ok(cluster.member(1).v3().linearize());
        assertTrue(state.compactRevision() > seen);
        assertEquals("value 0", get(cluster.member(1), "k0"));
        assertEquals(state.compactRevision() + 1, put(cluster.member(1), "k0", "new"));
        await(cluster.member(1).v3().purged());
        assertEquals("value 1", get(cluster.member(1), "k1"));
        List<Long> before = fingerprint(cluster.member(1));
        cluster.stop(1);
        cluster.startMember(1);
        assertEquals(before, fingerprint(cluster.member(1)));
    }

    // Format 3, of older backups: an empty origin, both stores and a checksum.
    private static byte[] save(Member member) {
        SnapshotContent content = await(member.state());
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes("MUSTSNP3\0".getBytes(StandardCharsets.US_ASCII));
        content.copyTo(file::write);
        content.release();
        file.writeBytes(Digests.sha256().digest(file.toByteArray()));
        return file.toByteArray();
    }

    private static MemberIdentity identity(TestCluster cluster) {
        return new MemberIdentity(cluster.settings(1).membership().clusterId(), 1, List.of(cluster.info(1)));
    }

    private static void startFrom(TestCluster cluster, Path restored) throws IOException {
        cluster.stop(1);
        Directories.delete(cluster.dataDir(1));
        Files.move(restored, cluster.dataDir(1));
        cluster.startMember(1);
    }
}
