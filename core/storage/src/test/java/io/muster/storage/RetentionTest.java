package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetentionTest {
    private static final MemberInfo SELF = new MemberInfo(7, "m7", List.of(), List.of());
    private static final SegmentSizes SMALL = new SegmentSizes(4096, 4096);
    private static final Retention BACKED_UP = new Retention(2, 1).withBackup();

    @TempDir
    private Path root;

    @Test
    void asManySnapshotsAreKeptAsAskedFor() throws IOException {
        writeWithSnapshots(new Retention(3, 1), 1000, 100);
        assertEquals(3, files("snap").size());
    }

    @Test
    void twoSnapshotsAreKeptEvenIfFewerWereAskedFor() throws IOException {
        writeWithSnapshots(new Retention(1, 1), 1000, 100);
        assertEquals(2, files("snap").size());
    }

    @Test
    void asManySegmentsAreKeptAsAskedForThoughNobodyNeedsThem() throws IOException {
        writeWithSnapshots(new Retention(2, 6), 1000, 20);
        assertEquals(6, files("wal").size());
    }

    @Test
    void segmentsThatARecoveryFromTheOlderOfTheNewestTwoNeedsAreKeptBeyondTheirNumber() throws IOException {
        writeWithSnapshots(new Retention(2, 1), 1000, 400);
        assertTrue(files("wal").size() > 5, files("wal")::toString);
        Files.delete(files("snap").getLast());
        try (Storage storage = open(new Retention(2, 1))) {
            assertEquals(
                    400, storage.recovered().snapshot().orElseThrow().meta().index());
            assertEquals(600, storage.recovered().entries().size());
        }
    }

    @Test
    void zeroKeepsAll() throws IOException {
        writeWithSnapshots(new Retention(0, 0), 1000, 100);
        assertEquals(10, files("snap").size());
        assertEquals(
                "0000000000000001.log", files("wal").getFirst().getFileName().toString());
    }

    /// A member with a long past would otherwise take long to start, and stumble over what it does not need.
    @Test
    void whatIsOnlyKeptIsNotRead() throws IOException {
        writeWithSnapshots(new Retention(2, 0), 1000, 100);
        Files.writeString(files("wal").getFirst(), "damaged");
        try (Storage storage = open(new Retention(2, 0))) {
            assertEquals(
                    1000, storage.recovered().snapshot().orElseThrow().meta().index());
            append(storage, 1001);
            storage.log().flush();
        }
        // and goes when it shall not be kept any longer
        try (Storage storage = open(new Retention(2, 3))) {
            assertEquals(1, storage.recovered().entries().size());
            save(storage, 1001);
        }
        assertTrue(files("wal").size() <= 3, files("wal")::toString);
    }

    @Test
    void spareSnapshotsAreLimitedBySize() {
        assertEquals(5, Retention.DEFAULT.snapshotsToKeep(Collections.nCopies(6, 300L << 20)));
        assertEquals(4, Retention.DEFAULT.snapshotsToKeep(Collections.nCopies(6, 400L << 20)));
        assertEquals(2, Retention.DEFAULT.snapshotsToKeep(Collections.nCopies(6, 3L << 30)));
        assertEquals(6, new Retention(0, 0).snapshotsToKeep(Collections.nCopies(6, 3L << 30)));
    }

    @Test
    void pinKeepsItsSnapshotAndTheLogAfterIt() throws IOException {
        try (Storage storage = open(new Retention(2, 1))) {
            write(storage, 1, 100, 100);
            Snapshot pinned = storage.snapshots().newest().orElseThrow();
            try (Storage.Pin pin = storage.pin(100)) {
                write(storage, 101, 1000, 100);
                assertEquals(3, files("snap").size());
                assertEquals(1, pinned.read(0, 1)[0]);
                assertEquals(900, storage.log().read(101, 1000, 1 << 20).size());

                pin.advance(501);
                write(storage, 1001, 1100, 100);
                assertEquals(2, files("snap").size());
                assertThrows(IOException.class, () -> storage.log().read(500, 1100, 1 << 20));
                assertEquals(600, storage.log().read(501, 1100, 1 << 20).size());
            }
            write(storage, 1101, 1200, 100);
            assertEquals(1101, storage.log().firstIndex());
            assertTrue(files("wal").size() <= 3, files("wal")::toString);
        }
    }

    @Test
    void shortDiskOverridesPins() throws IOException {
        try (Storage storage = open(new Retention(2, 1))) {
            write(storage, 1, 100, 100);
            Snapshot pinned = storage.snapshots().newest().orElseThrow();
            try (Storage.Pin _ = storage.pin(100)) {
                write(storage, 101, 500, 100);
                storage.pruneToWhatIsNeeded();
                assertThrows(DamagedSnapshot.class, () -> pinned.read(0, 1));
                assertEquals(401, storage.log().firstIndex());
            }
        }
    }

    @Test
    void theBackupsPinOutlastsTheProcess() throws IOException {
        writeWithBackupAt(150);
        // The member prunes before its backup has started.
        for (int last = 1100; last <= 1300; last += 100) {
            try (Storage storage = open(BACKED_UP)) {
                assertEquals(last - 99, storage.log().firstIndex());
                write(storage, last - 99, last, 50);
                assertEquals(150, storage.log().firstKeptIndex());
                assertEquals(last - 149, storage.log().read(150, last, 1 << 20).size());
            }
        }
        try (Storage storage = open(new Retention(2, 1))) {
            write(storage, 1301, 1400, 100);
            assertEquals(1301, storage.log().firstKeptIndex());
            assertTrue(files("wal").size() <= 3, files("wal")::toString);
        }
        // The saved pin is now older than the log.
        try (Storage storage = open(BACKED_UP)) {
            long first = storage.log().firstKeptIndex();
            assertEquals(1401 - first, storage.log().read(first, 1400, 1 << 20).size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "format=1\nindex=x\n"})
    void withoutASoundPinTheWholeLogIsKept(String content) throws IOException {
        writeWithBackupAt(150);
        Files.writeString(root.resolve("member/backup-pin"), content);
        try (Storage storage = open(BACKED_UP)) {
            assertEquals(851, storage.log().read(150, 1000, 1 << 20).size());
        }
    }

    @Test
    void theBackupsPinKeepsItsLimits() throws IOException {
        writeWithBackupAt(150);
        try (Storage storage = open(new Retention(2, 1, 10_000))) {
            assertTrue(storage.log().firstKeptIndex() > 150);
            write(storage, 1001, 1500, 100);
            assertTrue(storage.log().bytesFrom(1) < 15_000);
        }
        try (Storage storage = open(BACKED_UP)) {
            write(storage, 1501, 2000, 100);
            storage.pruneToWhatIsNeeded();
            assertEquals(1901, storage.log().firstKeptIndex());
        }
    }

    @Test
    void damageInWhatOnlyTheBackupNeedsDoesNotPreventAStart() throws IOException {
        writeWithBackupAt(150);
        Files.writeString(files("wal").get(1), "damaged");
        try (Storage storage = open(BACKED_UP)) {
            assertEquals(1001, storage.log().firstKeptIndex());
        }
    }

    @Test
    void entriesThatAReceivedSnapshotContradictsAreNotKept() throws IOException {
        try (Storage storage = open(BACKED_UP)) {
            write(storage, 1, 100, 1000);
            storage.save(
                    new SnapshotMeta(90, 2, new SnapshotMeta.Group(0, List.of(7L), List.of(7L))), out -> out.write(1));
        }
        try (Storage storage = open(BACKED_UP)) {
            assertEquals(91, storage.log().firstKeptIndex());
        }
    }

    private void writeWithBackupAt(long index) throws IOException {
        try (Storage storage = open(BACKED_UP)) {
            write(storage, 1, 200, 100);
            storage.backupPin().orElseThrow().advance(index);
            write(storage, 201, 1000, 100);
        }
    }

    private void writeWithSnapshots(Retention retention, int entries, int between) throws IOException {
        try (Storage storage = open(retention)) {
            storage.log().append(new LogRecord.Vote(1, 7));
            write(storage, 1, entries, between);
        }
    }

    private static void write(Storage storage, int first, int last, int between) throws IOException {
        for (int i = first; i <= last; i++) {
            append(storage, i);
            if (i % between == 0) {
                storage.log().flush();
                save(storage, i);
            }
        }
        storage.log().flush();
    }

    private Storage open(Retention retention) {
        DataDir dataDir = DataDir.open(root, null, new MemberIdentity(0xC1, 7, List.of(SELF)));
        return Storage.open(dataDir, new FileDisk(), SMALL, retention);
    }

    private static void append(Storage storage, long index) throws IOException {
        storage.log().append(new LogRecord.Entry(index, 1, ("e" + index).getBytes(StandardCharsets.UTF_8)));
    }

    private static void save(Storage storage, long index) throws IOException {
        SnapshotMeta meta = new SnapshotMeta(index, 1, new SnapshotMeta.Group(0, List.of(7L), List.of(7L)));
        storage.save(meta, out -> out.write(1));
    }

    // What is being prepared for the future is none of the past.
    private List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("member").resolve(folder))) {
            return files.filter(file -> file.toString().matches(".*\\.(log|snap|broken)"))
                    .sorted()
                    .toList();
        }
    }
}
