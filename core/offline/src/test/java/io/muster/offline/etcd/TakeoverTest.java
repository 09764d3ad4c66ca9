package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.replica.StoredState;
import io.muster.offline.Backup;
import io.muster.offline.NewCluster;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.TakenOverDir;
import io.muster.storage.UnusableDataDir;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TakeoverTest {
    private static final String LOG = "member/wal/0000000000000000-0000000000000000.wal";

    @TempDir
    private Path root;

    private Path old;

    @BeforeEach
    void layDown() throws IOException {
        OldData.unpack(OldData.OF_ETCD, root);
        old = root.resolve("m1");
    }

    @Test
    void everyMemberHasTheSameStateAfterItsWholeLog() throws IOException {
        StoreImage first = takenOver("m1");
        assertEquals(35, first.index());
        assertEquals(first, takenOver("m2"));
        assertEquals(first, takenOver("m3"));
    }

    @Test
    void backupInPlaceOfTheFilesOfEtcdIsNotIgnored() throws IOException {
        var _ = takenOver("m1");
        Backup backup = Backup.of(old, null, root);
        NewCluster cluster = NewCluster.alone(backup);
        cluster.begin(root.resolve("backup"), null, backup.image());
        move("member", "away");
        Files.move(root.resolve("backup/member"), old.resolve("member"));
        String refusal =
                assertThrows(UnusableDataDir.class, () -> takenOver("m1")).toString();
        assertTrue(refusal.contains("move " + old.resolve("muster") + " away"), refusal);
        move("muster", "also-away");
        assertEquals(cluster.clusterId(), DataDir.inspect(old).orElseThrow().clusterId());
    }

    @Test
    void aDamagedSnapshotIsLeftOut() throws IOException {
        StoreImage whole = takenOver("m2");
        Path newest = old.resolve("member/snap/0000000000000002-000000000000002a.snap");
        Files.write(newest, new byte[] {1, 2, 3});
        assertEquals(whole, takenOver("m1"));
        Files.delete(newest);
        Files.delete(old.resolve("member/snap/0000000000000002-0000000000000015.snap"));
        move("muster", "away");
        assertEquals(whole, takenOver("m1"), "from the log alone");
    }

    @Test
    void theLogMayBeElsewhere() throws IOException {
        StoreImage whole = takenOver("m2");
        Path wal = root.resolve("wal");
        Files.move(old.resolve("member/wal"), wal);
        assertRefused(
                "its log is not in " + old.resolve("member/wal") + "; name the directory of the log with --wal-dir");
        prepare(old, wal, false);
        MemberIdentity identity = DataDir.inspect(old).orElseThrow();
        try (DataDir opened = DataDir.open(old, wal, identity)) {
            assertEquals(wal.resolve("muster"), opened.wal());
        }
        assertEquals(35, whole.index());
    }

    @Test
    void aDirectoryIsTakenOverOnceAndNotAfterTheOriginalWentOn() throws IOException {
        prepare(old, null, false);
        DataDir.open(old, null, DataDir.inspect(old).orElseThrow()).close();
        prepare(old, null, false);

        Path log = old.resolve(LOG);
        byte[] bytes = Files.readAllBytes(log);
        String origin = TakenOverDir.origin(old).orElseThrow();
        bytes[Integer.parseInt(origin.replaceAll("(?s).*end=(\\d+).*", "$1"))] = 1;
        Files.write(log, bytes);
        assertRefused("has written to " + old + " since it was taken over");
    }

    @Test
    void aShorterLogOfTheSameNameIsNotTheOneThatWasTakenOver() throws IOException {
        Path log = old.resolve(LOG);
        byte[] whole = Files.readAllBytes(log);
        new LogWriter(false).begin(7, 8).save(root.resolve("restored.wal"));
        byte[] restored = Files.readAllBytes(root.resolve("restored.wal"));
        Files.write(log, Arrays.copyOf(whole, whole.length + 4096));
        prepare(old, null, false);

        Files.write(log, Arrays.copyOf(restored, whole.length + 4096));
        assertRefused("has written to " + old + " since it was taken over");
    }

    @Test
    void theMarkOfALogSurvivesZerosInItsLastRecordButNoTruncation() throws IOException {
        Path log = root.resolve("zeros.wal");
        byte[] record = new byte[8 + 64];
        record[0] = 64;
        Files.write(log, record);
        String mark = LogMark.of(new WalReader.End(log, record.length));
        LogMark.check(old, mark, log);

        Files.write(log, Arrays.copyOf(record, 8));
        assertThrows(UnusableDataDir.class, () -> LogMark.check(old, mark, log));
    }

    @Test
    void whatAnInterruptedTakeoverLeftIsReplaced() throws IOException {
        Path remains = old.resolve("muster/.unfinished-1/member");
        Files.createDirectories(remains);
        Files.createFile(remains.resolve("identity"));
        assertEquals(35, takenOver("m1").index());
        assertFalse(Files.exists(remains));
    }

    @Test
    void aRefusalWritesNothing() throws IOException {
        try (FileChannel log = FileChannel.open(old.resolve(LOG), StandardOpenOption.WRITE);
                FileLock _ = log.lock()) {
            assertRefused("is in use by another etcd; stop that one first");
        }
        UnusableDataDir inner = assertThrows(UnusableDataDir.class, () -> prepare(old.resolve("member"), null, false));
        assertTrue(String.valueOf(inner.getMessage()).endsWith("use --data-dir=" + old), inner::getMessage);

        byte[] bytes = Files.readAllBytes(old.resolve(LOG));
        bytes[2000] ^= 1;
        Files.write(old.resolve(LOG), bytes);
        assertRefused(old.resolve(LOG) + " is damaged at byte ");
        assertFalse(Files.exists(old.resolve("muster")));
        assertFalse(Files.exists(old.resolve("member/muster")));
    }

    @Test
    void aBackupGoesOnAlone() throws IOException {
        new LogWriter(false)
                .begin(7, 8)
                .members(MemberEntry.ADD, 0xa, "{\"id\":10,\"peerURLs\":[\"http://a:1\"],\"name\":\"a\"}")
                .set("/1/a", "1")
                .state(1, 0, 2)
                .save(root.resolve("backup/member/wal/0000000000000000-0000000000000000.wal"));
        old = root.resolve("backup");
        assertRefused("start it once with --force-new-cluster");
        prepare(old, null, true);
        MemberIdentity identity = DataDir.inspect(old).orElseThrow();
        assertEquals(8, identity.clusterId());
        assertEquals(
                List.of(new MemberInfo(7, "m", List.of("http://localhost:2380", "http://localhost:7001"), List.of())),
                identity.members());
        assertEquals(List.of(7L), identity.founders());
    }

    private void move(String from, String to) throws IOException {
        Files.move(old.resolve(from), old.resolve(to));
    }

    private StoreImage takenOver(String name) throws IOException {
        Path dataDir = root.resolve(name);
        prepare(dataDir, null, false);
        StoreImage image = StoredState.read(dataDir, DataDir.inspect(dataDir).orElseThrow());
        // The time to live of past events is told as of the takeover.
        return new StoreImage(image.index(), image.logTime(), image.root(), image.members(), List.of(), image.access());
    }

    private void assertRefused(String reason) {
        UnusableDataDir refusal = assertThrows(UnusableDataDir.class, () -> prepare(old, null, false));
        assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::getMessage);
    }

    private static void prepare(Path dataDir, @Nullable Path walDir, boolean forceNewCluster) {
        Takeover.prepare(new DataSettings(dataDir, walDir, Retention.DEFAULT, 0), "m", forceNewCluster, true, _ -> {});
    }
}
