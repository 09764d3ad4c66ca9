package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A byte flips in a file while the member is down. It comes back with all that it had, or says which file is spoilt
/// and what to do, but never with other values or with less.
///
/// `-Drot.flips=N` for more of them, `-Drot.seed=S` for others.
class RotTest {
    private static final long FLIPS = Long.getLong("rot.flips", 60);
    private static final long SEED = Long.getLong("rot.seed", 1);
    private static final int ENTRIES = 60;
    private static final List<Long> SNAPSHOTS = List.of(20L, 40L);

    @TempDir
    private Path root;

    @Test
    void aFlippedByteIsMendedOrToldWithTheFile() throws IOException {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
        int refused = 0;
        for (int flip = 0; flip < FLIPS; flip++) {
            SimulatedDisk disk = written();
            Path directory = root.resolve(random.nextInt(4) == 0 ? "member/snap" : "member/wal");
            List<String> names = disk.list(directory).stream()
                    .filter(name -> !name.contains(".closed-at-"))
                    .toList();
            Path file = directory.resolve(names.get(random.nextInt(names.size())));
            int offset = random.nextInt((int) disk.open(file).size());
            disk.file(file).rot(offset, (byte) (1 << random.nextInt(8)));
            String spoilt = "seed " + SEED + ": " + file + " at " + offset;
            try (MemberFiles dataDir = dataDir();
                    Storage storage = open(dataDir, disk)) {
                assertAllIsThere(storage, spoilt);
            } catch (UnusableDataDir e) {
                refused++;
                String message = String.valueOf(e.getMessage());
                assertTrue(message.contains(file.toString()) && message.contains("restore"), spoilt + ": " + message);
            }
        }
        assertTrue(refused > 0, "no damage was ever found");
    }

    /// The disk of the log alone is not there, or empty.
    @Test
    void aLogThatIsGoneIsToldByItsDirectory() throws IOException {
        SimulatedDisk disk = written();
        Path wal = root.resolve("member/wal");
        for (String name : disk.list(wal)) {
            disk.delete(wal.resolve(name));
        }
        try (MemberFiles dataDir = dataDir()) {
            String refusal = String.valueOf(assertThrows(UnusableDataDir.class, () -> open(dataDir, disk))
                    .getMessage());
            assertTrue(refusal.contains(wal.toString()) && refusal.contains("--wal-dir"), refusal);
        }
    }

    /// Each snapshot's state is its index; the last thing in the log is what any member notes down within a moment.
    private SimulatedDisk written() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (MemberFiles dataDir = dataDir();
                Storage storage = open(dataDir, disk)) {
            storage.log().append(new LogRecord.Vote(3, 7));
            for (long index = 1; index <= ENTRIES; index++) {
                storage.log().append(new LogRecord.Entry(index, 3, value(index)));
                if (index % 3 == 0) {
                    storage.log().flush();
                }
                if (SNAPSHOTS.contains(index)) {
                    SnapshotMeta.Group group = new SnapshotMeta.Group(0, List.of(7L), List.of(7L));
                    byte[] state = value(index);
                    storage.save(new SnapshotMeta(index, 3, group), out -> out.write(state));
                }
            }
            storage.log().append(new LogRecord.Committed(ENTRIES));
            storage.log().flush();
        }
        return disk;
    }

    private static void assertAllIsThere(Storage storage, String spoilt) throws IOException {
        Storage.Recovered recovered = storage.recovered();
        assertEquals(new LogRecord.Vote(3, 7), recovered.vote(), spoilt);
        Optional<Snapshot> snapshot = recovered.snapshot();
        long index = 0;
        if (snapshot.isPresent()) {
            index = snapshot.get().meta().index();
            assertEquals(
                    ByteBuffer.wrap(value(index)),
                    ByteBuffer.wrap(snapshot.get().read(0, (int) snapshot.get().length())),
                    spoilt);
        }
        for (LogRecord.Entry entry : recovered.entries()) {
            index++;
            assertEquals(index, entry.index(), spoilt);
            assertEquals(ByteBuffer.wrap(value(index)), ByteBuffer.wrap(entry.payload()), spoilt);
        }
        assertEquals(ENTRIES, index, spoilt);
    }

    private static byte[] value(long index) {
        return ("value " + index + " ").repeat(20).getBytes(StandardCharsets.US_ASCII);
    }

    private MemberFiles dataDir() {
        MemberInfo self = new MemberInfo(7, "m7", List.of(), List.of());
        return new SimulatedFiles(root.resolve("member")).open(new MemberIdentity(0xC1, 7, List.of(self)));
    }

    private static Storage open(MemberFiles dataDir, SimulatedDisk disk) {
        return Storage.open(dataDir, disk, new SegmentSizes(4096, 8192), new Retention(2, 1));
    }
}
