package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRemainsTest {
    private final ByteBuffer segment = ByteBuffer.allocate(4096);

    @TempDir
    private Path wal;

    @BeforeEach
    void begin() {
        sound(new LogRecord.Head(RecordCodec.FORMAT, 1, 1, 1), new LogRecord.Vote(1, 1), entry(1, 1));
        sound(new LogRecord.Committed(1), entry(2, 1));
    }

    @Test
    void damagedRecordsThatAreNoEntriesCostNothing() throws IOException {
        damaged(new LogRecord.Vote(2, 1));
        sound(entry(3, 2));
        damaged(new LogRecord.Committed(3));

        LogRemains log = read(LogEnd.UNKNOWN);

        assertEquals(2, log.damage().size());
        assertEquals(3, log.reach(0));
        assertEquals(3, log.lastIndex());
        assertFalse(log.hasLostItsEnd());
    }

    @Test
    void anEntryThatTheDamageMayHaveReplacedIsNotUsed() throws IOException {
        damaged(new LogRecord.Truncated(2), entry(2, 2));
        sound(entry(3, 2));

        assertEquals(1, read(LogEnd.UNKNOWN).reach(0));
    }

    @Test
    void aDamagedLastEntryIsCounted() throws IOException {
        damaged(entry(3, 1));

        LogRemains log = read(LogEnd.UNKNOWN);

        assertEquals(2, log.reach(0));
        assertEquals(3, log.lastIndex());
        assertFalse(log.hasLostItsEnd());
    }

    @Test
    void zerosBeforeTheEndOfACleanStopAreALostEnd() throws IOException {
        assertEquals(List.of(), read(new LogEnd(1, segment.position())).damage());
        assertTrue(read(new LogEnd(1, segment.position() + 80)).hasLostItsEnd());
        assertTrue(read(new LogEnd(2, 80)).hasLostItsEnd());
    }

    private static LogRecord entry(long index, long term) {
        return new LogRecord.Entry(index, term, new byte[] {1, 2, 3});
    }

    private void sound(LogRecord... records) {
        for (LogRecord record : records) {
            RecordCodec.write(segment, record, segment.position());
        }
    }

    private void damaged(LogRecord... records) {
        for (LogRecord record : records) {
            int checksum = segment.position() + 4;
            sound(record);
            segment.put(checksum, (byte) (segment.get(checksum) ^ 1));
        }
    }

    private LogRemains read(LogEnd end) throws IOException {
        Path file = Files.write(wal.resolve(WriteAheadLog.segmentName(1)), segment.array());
        return LogRemains.read(wal, List.of(file), end, _ -> {});
    }
}
