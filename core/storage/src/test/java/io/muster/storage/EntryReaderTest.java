package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntryReaderTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final MemberFiles files = new SimulatedFiles(Path.of("/m"))
            .open(new MemberIdentity(0xC1, 7, List.of(new MemberInfo(7, "m", List.of(), List.of()))));

    @Test
    void readsTheCurrentEntriesAfterTruncationsAndRestarts() throws IOException {
        Random random = new Random(1);
        List<LogRecord.Entry> expected = new ArrayList<>();
        for (int term = 1; term <= 6; term++) {
            try (Storage storage = open()) {
                WriteAheadLog log = storage.log();
                for (int step = 0; step < 200; step++) {
                    if (random.nextInt(15) == 0 && expected.size() > 20) {
                        expected.subList(expected.size() - 1 - random.nextInt(20), expected.size())
                                .clear();
                        log.append(new LogRecord.Truncated(expected.size() + 1));
                    }
                    byte[] payload = new byte[random.nextInt(random.nextInt(10) == 0 ? 80_000 : 2000)];
                    random.nextBytes(payload);
                    expected.add(new LogRecord.Entry(expected.size() + 1, term, payload));
                    log.append(expected.getLast());
                    log.append(new LogRecord.Committed(0));
                    log.flush();
                    int after = random.nextInt(expected.size());
                    int through = Math.min(expected.size(), after + 1 + random.nextInt(40));
                    assertEquals(texts(expected.subList(after, through)), texts(log.read(after + 1, through, 1 << 30)));
                }
                assertEquals(texts(expected), texts(log.read(1, Long.MAX_VALUE, 1 << 30)));
            }
        }
    }

    @Test
    void readEndsAtTheSizeLimitAndAtTheLastFlush() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 10);
            storage.log().append(new LogRecord.Entry(11, 1, new byte[1000]));
            assertEquals(1, storage.log().read(1, 11, 0).size());
            assertEquals(2, storage.log().read(1, 11, 2500).size());
            assertEquals(10, storage.log().read(1, 11, 1 << 20).size());
        }
    }

    @Test
    void entriesThatASnapshotReplacedAreNotRead() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 10);
            storage.save(new SnapshotMeta(20, 2, new SnapshotMeta.Group(0, List.of(7L), List.of(7L))), _ -> {});
            storage.log().append(new LogRecord.Replaced(20, 2));
            append(storage, 21, 25);
            assertThrows(IOException.class, () -> storage.log().read(5, 25, 1 << 20));
            assertEquals(5, storage.log().read(21, 25, 1 << 20).size());
        }
        try (Storage storage = open()) {
            assertThrows(IOException.class, () -> storage.log().read(5, 25, 1 << 20));
            assertEquals(5, storage.log().read(21, 25, 1 << 20).size());
        }
    }

    @Test
    void sizeFromAnIndexCountsTheLaterEntries() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 500);
            int size = RecordCodec.size(new LogRecord.Entry(1, 1, new byte[1000]));
            for (int index = 1; index <= 501; index++) {
                assertEquals((501L - index) * size, storage.log().bytesFrom(index));
            }
        }
    }

    @Test
    void longCommittedLogStaysOnTheDiskAtAStart() throws IOException {
        try (Storage storage = open()) {
            for (int first = 1; first < 1500; first += 100) {
                append(storage, first, first + 99);
                storage.log().append(new LogRecord.Committed(Math.min(first, 701)));
            }
        }
        try (Storage storage = open()) {
            assertEquals(700, storage.recovered().entriesAfter());
            List<Long> replayed = new ArrayList<>();
            storage.replay(entry -> replayed.add(entry.index()));
            assertEquals(LongStream.rangeClosed(1, 1500).boxed().toList(), replayed);
        }
    }

    @Test
    void damageIsReportedWithTheFile() throws IOException {
        try (Storage storage = open()) {
            append(storage, 1, 10);
            Path segment = files.wal().resolve(WriteAheadLog.segmentName(1));
            disk.file(segment).rot(5000, (byte) 1);
            IOException e = assertThrows(IOException.class, () -> storage.log().read(1, 10, 1 << 20));
            assertTrue(String.valueOf(e.getMessage()).contains(segment + " is damaged"), e::getMessage);
        }
    }

    private Storage open() {
        return Storage.open(files, disk, new SegmentSizes(200_000, 200_000), Retention.DEFAULT);
    }

    private static void append(Storage storage, int first, int last) throws IOException {
        for (int index = first; index <= last; index++) {
            storage.log().append(new LogRecord.Entry(index, 1, new byte[1000]));
        }
        storage.log().flush();
    }

    private static List<String> texts(List<LogRecord.Entry> entries) {
        return entries.stream()
                .map(entry -> entry.index() + " " + entry.term() + " " + Arrays.hashCode(entry.payload()))
                .toList();
    }
}
