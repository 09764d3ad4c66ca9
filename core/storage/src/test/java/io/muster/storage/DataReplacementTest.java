package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Finding damage in files that are in use, and replacing them.
class DataReplacementTest {
    private static final LogRecord.Vote VOTE = new LogRecord.Vote(5, 9);
    private static final History HISTORY = History.assigned(0xABC);
    private static final MemberIdentity IDENTITY = new MemberIdentity(
                    0xC1,
                    7,
                    LongStream.of(7, 8, 9)
                            .mapToObj(id -> new MemberInfo(id, "m" + id, List.of("http://m" + id), List.of()))
                            .toList())
            .raisedTo(Feature.REPAIR.version());

    @TempDir
    private Path root;

    private @Nullable Path walDir;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMemberKeepsItsVoteAndCountsForNothing(boolean separateWal) throws IOException {
        walDir = separateWal ? root.resolve("log") : null;
        fill().close();
        flip(segment(1), 200);
        byte[] damaged = Files.readAllBytes(segment(1));
        beginRepair();

        assertRepaired();
        assertArrayEquals(damaged, Files.readAllBytes(member("quarantine/wal").resolve(WriteAheadLog.segmentName(1))));
        assertTrue(Files.exists(member("quarantine/v3/store-1")));
        assertEquals(List.of(), new FileDisk().list(member("v3")));
    }

    @Test
    void aStartCompletesAnInterruptedMove() throws IOException {
        fill().close();
        beginRepair();
        Files.move(segment(1), Files.createDirectories(member("quarantine/wal")).resolve(WriteAheadLog.segmentName(1)));
        assertRepaired();
    }

    @Test
    void aStartAfterTheMoveKeepsTheDamagedFiles() throws IOException {
        fill().close();
        byte[] old = Files.readAllBytes(segment(1));
        beginRepair();
        DamageMark mark;
        try (DataDir files = files()) {
            mark = files.damage().mark().orElseThrow();
        }
        open().close();
        try (DataDir files = files()) {
            files.damage().save(mark.at(DamageMark.Stage.MOVED));
        }

        assertRepaired();
        assertArrayEquals(old, Files.readAllBytes(member("quarantine/wal").resolve(WriteAheadLog.segmentName(1))));
    }

    @Test
    void aDamagedMarkMovesNothing() throws IOException {
        fill().close();
        Files.writeString(member("damaged"), "format=1 stage=granted");
        try (Storage storage = open()) {
            assertFalse(storage.recovered().entries().isEmpty());
            assertEquals(
                    Optional.of(DamageMark.Stage.FOUND), storage.damage().mark().map(DamageMark::stage));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCheckFindsDamageInAnySegment(int sequence) throws IOException {
        try (Storage storage = fill()) {
            storage.log().verify(0, _ -> {});
            flip(segment(sequence), 200);
            String finding = assertThrows(DamagedData.class, () -> storage.log().verify(0, _ -> {}))
                    .finding();
            assertTrue(finding.contains(segment(sequence) + " is damaged at offset"), finding);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "emptied", "zeroed", "truncated"})
    void theLossOfTheNewestSegmentIsDamageAfterACrash(String loss) throws IOException {
        fill().close();
        Files.delete(member("wal-end"));
        byte[] sound = Files.readAllBytes(segment(2));
        switch (loss) {
            case "deleted" -> Files.delete(segment(2));
            case "emptied" -> Files.write(segment(2), new byte[0]);
            case "zeroed" -> Files.write(segment(2), new byte[sound.length]);
            default -> Files.write(segment(2), Arrays.copyOf(sound, 1024));
        }

        for (int start = 0; start < 2; start++) {
            try (DataDir files = files()) {
                String finding =
                        assertThrows(DamagedData.class, () -> open(files)).finding();
                assertTrue(finding.startsWith("log file " + segment(2) + " is "), finding);
            }
        }
        assertFalse(
                new MemberRemains(root.resolve("data"), null, _ -> {}).damage().isEmpty());
        beginRepair();
        open().close();
    }

    @Test
    void damageBeforeTheNewestSnapshotStopsNothing() throws IOException {
        try (Storage storage = fill()) {
            snapshot(storage, 2);
            snapshot(storage, 20);
            flip(segment(1), 2000);
            storage.log().verify(20, _ -> {});
        }
        try (Storage storage = open()) {
            assertEquals(20, storage.recovered().entriesAfter());
        }
    }

    @Test
    void aCheckRenamesADamagedSnapshot() throws IOException {
        try (Storage storage = fill()) {
            Path file = snapshot(storage, 20).path();
            storage.snapshots().verifyNewest(_ -> {});
            flip(file, 3);
            assertThrows(DamagedSnapshot.class, () -> storage.snapshots().verifyNewest(_ -> {}));
            assertEquals(Optional.empty(), storage.snapshots().newest());
            assertTrue(Files.exists(Path.of(file + ".broken")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "identity.copy", "history", "history.copy", "wal-end", "wal-dir"})
    void aStartSurvivesDamageInASmallFile(String name) throws IOException {
        walDir = root.resolve("log");
        fill().close();
        byte[] sound = Files.readAllBytes(member(name));
        byte[] flipped = sound.clone();
        flipped[sound.length / 2] ^= (byte) 0x80;
        for (byte[] damaged : List.of(flipped, new byte[sound.length], new byte[0])) {
            Files.write(member(name), damaged);
            try (Storage storage = open()) {
                assertEquals(IDENTITY, storage.identity());
                assertEquals(Optional.of(HISTORY), storage.history());
            }
            assertArrayEquals(sound, Files.readAllBytes(member(name)));
        }
    }

    @Test
    void anIntactWalKeepsItsEndWithoutAnySnapshot() throws IOException {
        try (Storage storage = fill()) {
            storage.log().append(new LogRecord.Replaced(30, 2));
            storage.log().append(new LogRecord.Entry(31, 3, new byte[] {1}));
            storage.log().append(new LogRecord.Entry(32, 4, new byte[] {2}));
            storage.log().append(new LogRecord.Truncated(32));
            storage.log().flush();
        }
        assertThrows(DamagedData.class, () -> {
            try (DataDir files = files()) {
                open(files).close();
            }
        });
        LogPosition end = new LogPosition(3, 31);
        try (DataDir files = files()) {
            IntactLog log = IntactLog.read(files, new FileDisk()).orElseThrow();
            assertArrayEquals(
                    new byte[] {1},
                    log.after(new LogPosition(2, 30), 100).getLast().payload());
            assertEquals(List.of(), log.after(new LogPosition(1, 30), 100));
            DataReplacement.begin(files, new FileDisk(), "a snapshot is damaged", log);
        }

        assertRepaired();
        assertEquals(Optional.of(end), formerEnd());
        try (DataDir files = files()) {
            assertEquals(
                    end, IntactLog.read(files, new FileDisk()).orElseThrow().end());
        }
    }

    @Test
    void aDamagedWalHasNoEndAndVoidsAnEarlierOne() throws IOException {
        fill().close();
        flip(segment(1), 200);
        try (DataDir files = files()) {
            files.setLacking(new LogPosition(1, 3));
            assertEquals(Optional.empty(), IntactLog.read(files, new FileDisk()));
        }
        beginRepair();

        assertEquals(Optional.empty(), formerEnd());
        try (DataDir files = files()) {
            assertEquals(Optional.empty(), IntactLog.read(files, new FileDisk()));
        }
    }

    @Test
    void aDamagedEndIsUnknown() throws IOException {
        fill().close();
        try (DataDir files = files()) {
            files.setLacking(new LogPosition(1, 20));
        }
        flip(member("lacking"), (int) Files.size(member("lacking")) - 3);

        assertEquals(Optional.empty(), formerEnd());
    }

    // Release 0.3.0 keeps the content of the file when it begins a repair.
    @Test
    void aFirstStartDoesNotOutlastARepair() throws IOException {
        try (Storage storage = fill()) {
            storage.setFirstStart();
        }
        assertEquals(Optional.of(LogPosition.NONE), formerEnd());
        byte[] statement = Files.readAllBytes(member("lacking"));
        beginRepair();
        Files.write(member("lacking"), statement);

        assertEquals(Optional.empty(), formerEnd());
        try (DataDir files = files()) {
            assertEquals(Optional.empty(), IntactLog.read(files, new FileDisk()));
        }
    }

    private Optional<LogPosition> formerEnd() {
        try (Storage storage = open()) {
            return storage.recovered().formerEnd();
        }
    }

    private void assertRepaired() throws IOException {
        for (int start = 0; start < 2; start++) {
            try (Storage storage = open()) {
                assertEquals(VOTE, storage.recovered().vote());
                assertEquals(List.of(), storage.recovered().entries());
                assertTrue(storage.recovered().lacking());
                assertEquals(Optional.empty(), storage.damage().mark());
            }
        }
    }

    private void beginRepair() throws IOException {
        try (DataDir files = files()) {
            DataReplacement.begin(files, new FileDisk(), "a file is damaged", null);
            assertTrue(files.isLacking());
        }
    }

    // Two segments, and a vote that only the second one has.
    private Storage fill() throws IOException {
        Storage storage = open();
        storage.saveHistory(HISTORY);
        for (int index = 1; index <= 20; index++) {
            storage.log().append(new LogRecord.Entry(index, 1, new byte[300]));
            storage.log().flush();
        }
        storage.log().append(VOTE);
        storage.log().flush();
        Files.createDirectories(member("v3/store-1"));
        return storage;
    }

    private static Snapshot snapshot(Storage storage, long index) throws IOException {
        SnapshotMeta.Group group = new SnapshotMeta.Group(0, List.of(7L), List.of(7L));
        return storage.save(new SnapshotMeta(index, 1, group), out -> out.write(new byte[100]));
    }

    private Storage open() {
        return open(files());
    }

    private static Storage open(DataDir files) {
        return Storage.open(files, new FileDisk(), new SegmentSizes(4096, 8192), Retention.DEFAULT);
    }

    private DataDir files() {
        return DataDir.open(root.resolve("data"), walDir, IDENTITY);
    }

    private Path member(String name) {
        return root.resolve("data/member").resolve(name);
    }

    private Path segment(int sequence) {
        return (walDir == null ? member("wal") : walDir).resolve(WriteAheadLog.segmentName(sequence));
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
