package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class StorageTest {
    private static final MemberInfo SELF = new MemberInfo(7, "m7", List.of("http://127.0.0.1:2380"), List.of());
    private static final SegmentSizes SMALL = new SegmentSizes(4096, 8192);

    private static final Retention FEW = new Retention(2, 1);

    @TempDir
    private Path root;

    @Test
    void whatWasFlushedIsReadBack() throws IOException {
        try (Storage storage = open()) {
            storage.log().append(new LogRecord.Vote(3, 7));
            append(storage, 1, 3);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(new LogRecord.Vote(3, 7), storage.recovered().vote());
            assertEquals(List.of("e1", "e2", "e3"), texts(storage));
        }
    }

    @Test
    void entriesThatWereTakenBackDoNotComeBack() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 5);
            storage.log().append(new LogRecord.Truncated(3));
            append(storage, 3, 3);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(List.of("e1", "e2", "e3"), texts(storage));
        }
    }

    @Test
    void theLogGoesOnOverManySegments() throws IOException {
        try (Storage storage = open()) {
            for (int i = 1; i <= 500; i++) {
                append(storage, i, i);
                storage.log().flush();
            }
        }
        assertTrue(segments().size() > 2);
        try (Storage storage = open()) {
            assertEquals(500, storage.recovered().entries().size());
            append(storage, 501, 501);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(501, storage.recovered().entries().getLast().index());
        }
    }

    @Test
    void aRecordLargerThanASegmentIsKept() throws IOException {
        byte[] large = new byte[100_000];
        large[99_999] = 1;
        try (Storage storage = open()) {
            storage.log().append(new LogRecord.Entry(1, 1, large));
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(1, storage.recovered().entries().getFirst().payload()[99_999]);
        }
    }

    @Test
    void anUnfinishedWriteAtTheEndIsCut() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 2);
            storage.log().flush();
            storage.log().append(new LogRecord.Entry(3, 1, "x".repeat(600).getBytes(StandardCharsets.UTF_8)));
            storage.log().flush();
        }
        Files.delete(root.resolve("member/wal-end"));
        // The last sector of the last batch has not reached the disk.
        for (int offset = 512; offset < 1024; offset++) {
            overwrite(segments().getLast(), offset, (byte) 0);
        }
        try (Storage storage = open()) {
            assertEquals(List.of("e1", "e2"), texts(storage));
            append(storage, 3, 4);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(List.of("e1", "e2", "e3", "e4"), texts(storage));
        }
    }

    @Test
    void aFileThatEndsInThePaddingOfARecordIsCut() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 2);
            storage.log().flush();
        }
        Path segment = segments().getLast();
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), endOf(segment) - 1));
        Files.delete(root.resolve("member/wal-end"));
        try (Storage storage = open()) {
            append(storage, 2, 3);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(List.of("e1", "e2", "e3"), texts(storage));
        }
    }

    @Test
    void damageToWhatWasForcedIsRefusedByFileAndOffset() throws IOException {
        try (Storage storage = open()) {
            for (int i = 1; i <= 3; i++) {
                append(storage, i, i);
                storage.log().flush();
            }
        }
        Path segment = segments().getLast();
        int middle = endOf(segment) - 80;
        overwrite(segment, middle, (byte) 0x55);
        String refusal = refusal(this::open);
        assertTrue(refusal.contains(segment.toString()), refusal);
        assertTrue(refusal.matches(".*damaged at offset \\d+:.*"), refusal);
    }

    @Test
    void aMissingSegmentIsRefusedByName() throws IOException {
        try (Storage storage = open()) {
            for (int i = 1; i <= 500; i++) {
                append(storage, i, i);
                storage.log().flush();
            }
        }
        Path missing = segments().get(1);
        Files.delete(missing);
        String refusal = refusal(this::open);
        assertTrue(refusal.contains(missing.toString()), refusal);
    }

    @Test
    void theLogOfAnotherMemberIsRefused() throws IOException {
        Path wal = root.resolve("shared-wal");
        try (Storage storage = open(dataDir("a", wal, 7))) {
            append(storage, 1, 1);
            storage.log().flush();
        }
        DataDir other = dataDir("b", wal, 8);
        String refusal = refusal(() -> open(other));
        assertTrue(refusal.contains("belongs to member 7 of cluster c1"), refusal);
        other.close();
    }

    @Test
    void theLogBeforeTheOlderOfTwoSnapshotsGoes() throws IOException {
        try (Storage storage = open()) {
            for (int i = 1; i <= 900; i++) {
                append(storage, i, i);
                storage.log().flush();
                if (i % 300 == 0) {
                    save(storage, i);
                }
            }
        }
        assertEquals(2, files("snap").size());
        try (Storage storage = open()) {
            Snapshot newest = storage.recovered().snapshot().orElseThrow();
            assertEquals(900, newest.meta().index());
            assertEquals("state 900", new String(newest.read(0, (int) newest.length()), StandardCharsets.UTF_8));
            assertEquals(List.of(), texts(storage));
        }
        assertTrue(segments().getFirst().compareTo(root.resolve("member/wal/0000000000000003.log")) > 0);
    }

    @Test
    void aDamagedSnapshotIsReplacedByTheOneBeforeAndTheLog() throws IOException {
        try (Storage storage = open()) {
            for (int i = 1; i <= 6; i++) {
                append(storage, i, i);
                storage.log().flush();
                if (i % 2 == 0) {
                    save(storage, i);
                }
            }
        }
        Path newest = files("snap").getLast();
        overwrite(newest, (int) Files.size(newest) - 6, (byte) 0x55);
        try (Storage storage = open()) {
            assertEquals(4, storage.recovered().snapshot().orElseThrow().meta().index());
            assertEquals(List.of("e5", "e6"), texts(storage));
        }
        assertTrue(Files.exists(newest.resolveSibling(newest.getFileName() + ".broken")));
    }

    /// It was sound when it was written, or when it was opened.
    @Test
    void whatRotsInASnapshotIsNotReadBack() throws IOException {
        byte[] state = new byte[300_000];
        new Random(1).nextBytes(state);
        try (Storage storage = open()) {
            assertNotReadBackOnceRotten(storage.save(snapshotAt(1), out -> out.write(state)), state);
        }
        try (Storage storage = open()) {
            assertNotReadBackOnceRotten(storage.recovered().snapshot().orElseThrow(), state);
        }
    }

    private void assertNotReadBackOnceRotten(Snapshot snapshot, byte[] state) throws IOException {
        int rotten = 200_000;
        Path file = files("snap").getLast();
        int offset = (int) Files.size(file) - 4 - state.length + rotten;
        assertArrayEquals(state, snapshot.read(0, state.length));
        assertArrayEquals(Arrays.copyOfRange(state, 70_000, 299_999), snapshot.read(70_000, 229_999));
        try (InputStream all = snapshot.open()) {
            assertArrayEquals(state, all.readAllBytes());
        }
        overwrite(file, offset, (byte) (state[rotten] ^ 1));
        String fault = String.valueOf(assertThrows(DamagedSnapshot.class, () -> snapshot.read(rotten, 1))
                .getMessage());
        assertTrue(fault.contains(file.toString()), fault);
        try (InputStream all = snapshot.open()) {
            assertThrows(DamagedSnapshot.class, all::readAllBytes);
        }
        assertArrayEquals(Arrays.copyOf(state, 100_000), snapshot.read(0, 100_000));
        overwrite(file, offset, state[rotten]);
    }

    @Test
    void theLogBeforeASnapshotThatWasPutAsideIsKept() throws IOException {
        try (Storage storage = open()) {
            for (int i = 1; i <= 900; i++) {
                append(storage, i, i);
                storage.log().flush();
                if (i % 300 == 0) {
                    save(storage, i);
                }
                if (i == 600) {
                    storage.snapshots().putAside(storage.snapshots().newest().orElseThrow());
                }
            }
        }
        Path newest = files("snap").getLast();
        overwrite(newest, (int) Files.size(newest) - 6, (byte) 0x55);
        try (Storage storage = open()) {
            assertEquals(
                    300, storage.recovered().snapshot().orElseThrow().meta().index());
            assertEquals("e900", texts(storage).getLast());
        }
    }

    @Test
    void aSnapshotThatDoesNotFitLeavesEverythingAsItWas() throws IOException {
        FaultyDisk.Faults faults = new FaultyDisk.Faults();
        try (Storage storage = Storage.open(dataDir("", null, 7), new FaultyDisk(faults), SMALL, FEW)) {
            append(storage, 1, 3);
            storage.log().flush();
            save(storage, 2);
            faults.space.set(storage.wantedBytes() + 100_000);
            long free = faults.space.get();
            assertThrows(OutOfSpace.class, () -> storage.save(snapshotAt(3), out -> out.write(new byte[4 << 20])));
            assertTrue(storage.wantedBytes() > free, "another attempt would fill the disk again");
            faults.space.set(Long.MAX_VALUE);
            append(storage, 4, 4);
            storage.log().flush();
        }
        assertEquals(1, files("snap").size());
        try (Storage storage = open()) {
            assertEquals(2, storage.recovered().snapshot().orElseThrow().meta().index());
            assertEquals(List.of("e3", "e4"), texts(storage));
        }
    }

    @Test
    void aCopyOfTheV3StoreThatDoesNotFitLeavesTheSpaceToWrites() throws IOException {
        SnapshotContent underestimated = new SnapshotContent() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(new byte[8 << 20]);
            }

            @Override
            public long v3Bytes() {
                return 1 << 20;
            }
        };
        FaultyDisk.Faults faults = new FaultyDisk.Faults();
        try (Storage storage = Storage.open(dataDir("", null, 7), new FaultyDisk(faults), SMALL, FEW)) {
            long wanted = storage.wantedBytes();
            long free = wanted + (2 << 20);
            faults.space.set(free);
            assertThrows(OutOfSpace.class, () -> storage.save(snapshotAt(3), underestimated));
            assertEquals(wanted, storage.wantedBytes());
            assertTrue(storage.wantedBytes(underestimated) > free, "another attempt would fill the disk again");
        }
    }

    @Test
    void aReceivedSnapshotTakesThePlaceOfWhatItCovers() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 3);
            save(storage, 100);
            storage.log().append(new LogRecord.Replaced(100, 1));
            append(storage, 101, 102);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(
                    100, storage.recovered().snapshot().orElseThrow().meta().index());
            assertEquals(List.of("e101", "e102"), texts(storage));
        }
    }

    @Test
    void aReceivedSnapshotCountsEvenIfTheLogDoesNotKnowOfItYet() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 3);
            storage.log().flush();
            save(storage, 100);
        }
        try (Storage storage = open()) {
            append(storage, 101, 101);
            storage.log().flush();
        }
        try (Storage storage = open()) {
            assertEquals(List.of("e101"), texts(storage));
        }
    }

    private static String refusal(Executable open) {
        return String.valueOf(assertThrows(UnusableDataDir.class, open).getMessage());
    }

    private Storage open() {
        return open(dataDir("", null, 7));
    }

    private static Storage open(DataDir dataDir) {
        try {
            return Storage.open(dataDir, new FileDisk(), SMALL, FEW);
        } catch (UnusableDataDir e) {
            dataDir.close();
            throw e;
        }
    }

    private DataDir dataDir(String name, @Nullable Path wal, long id) {
        MemberInfo self = new MemberInfo(id, "m" + id, SELF.peerUrls(), List.of());
        return DataDir.open(root.resolve(name), wal, new MemberIdentity(0xC1, id, List.of(self)));
    }

    private static void save(Storage storage, long index) throws IOException {
        storage.save(snapshotAt(index), out -> out.write(text("state " + index)));
    }

    private static void append(Storage storage, int from, int to) throws IOException {
        for (int i = from; i <= to; i++) {
            storage.log().append(new LogRecord.Entry(i, 1, text("e" + i)));
        }
    }

    private static List<String> texts(Storage storage) {
        return storage.recovered().entries().stream()
                .map(entry -> new String(entry.payload(), StandardCharsets.UTF_8))
                .toList();
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static SnapshotMeta snapshotAt(long index) {
        return new SnapshotMeta(index, 1, new SnapshotMeta.Group(0, List.of(7L), List.of(7L)));
    }

    private List<Path> segments() throws IOException {
        return files("wal").stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    private List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("member").resolve(folder))) {
            return files.sorted().toList();
        }
    }

    private static int endOf(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return (end + 7) & ~7;
    }

    private static void overwrite(Path file, int offset, byte value) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(offset);
            access.write(value);
        }
    }
}
