package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The end of the newest segment after a crash, and after damage.
class TornWriteTest {
    private static final int SECTOR = 512;
    private static final int SIZE = 8 * SECTOR;

    private final Random random = new Random(1);
    private final ByteBuffer segment = ByteBuffer.allocate(SIZE);
    // The start of each record, and the end of the last one without its padding.
    private final List<Integer> starts = new ArrayList<>();
    private int lastBatch;

    @Test
    void everyCombinationOfLostSectorsIsTorn() {
        for (int before = 400; before < 500; before += 8) {
            write(new byte[before]);
            write(bytes(300), bytes(700), bytes(9));
            for (int lost = 0; lost < 1 << 4; lost++) {
                byte[] crashed = segment.array().clone();
                for (int sector = 0; sector < 4; sector++) {
                    int end = (sector + 1) * SECTOR;
                    if ((lost >> sector & 1) == 1 && end > lastBatch) {
                        Arrays.fill(crashed, Math.max(lastBatch, sector * SECTOR), end, (byte) 0);
                    }
                }
                assertTrue(scan(crashed).end() >= lastBatch);
            }
            clear();
        }
    }

    @Test
    void aFileThatEndsAnywhereInTheLastBatchIsTorn() {
        write(bytes(40));
        write(bytes(600), bytes(3));
        for (int size = lastBatch; size < segment.position(); size++) {
            assertTrue(scan(Arrays.copyOf(segment.array(), size)).end() >= lastBatch);
        }
    }

    @Test
    void everyFlippedBitInTheLastBatchIsDamage() {
        write(bytes(400));
        write(bytes(104), bytes(48));
        for (int position = lastBatch; position < segment.position(); position++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damaged = segment.array().clone();
                damaged[position] ^= (byte) (1 << bit);
                assertDamagedAt(position < starts.getLast() ? lastBatch : starts.getLast(), damaged);
            }
        }
    }

    @Test
    void aFlippedBitInAValueOfZerosIsDamage() {
        write(bytes(40));
        byte[] value = new byte[3 * SECTOR];
        value[0] = 1;
        write(value);
        byte[] damaged = segment.array().clone();
        damaged[lastBatch + 32] ^= 2;
        assertDamagedAt(lastBatch, damaged);
    }

    @Test
    void theRemainsOfALaterBatchShowThatAValueOfZerosWasForced() {
        write(bytes(40));
        write(new byte[3 * SECTOR]);
        int forced = lastBatch;
        write(bytes(8));
        byte[] damaged = segment.array().clone();
        damaged[forced + 32] ^= 3;
        damaged[segment.position() - 1] ^= 3;
        assertDamagedAt(forced, damaged);
    }

    @Test
    void garbageOverTheLastBatchesIsDamage() {
        for (int i = 0; i < 15; i++) {
            write(bytes(60));
        }
        for (int from = starts.get(1); from < segment.position() - 8; from += 5) {
            byte[] damaged = segment.array().clone();
            byte[] garbage = bytes(segment.position() - from);
            System.arraycopy(garbage, 0, damaged, from, garbage.length);
            assertThrows(DamagedData.class, () -> scan(damaged), "from " + from);
        }
    }

    @Test
    void garbageInTheLengthOfTheLastRecordIsDamage() {
        write(bytes(40));
        write(bytes(41));
        for (int length : new int[] {1_000, 3_333, SIZE, Integer.MAX_VALUE, -1}) {
            byte[] damaged = segment.array().clone();
            ByteBuffer.wrap(damaged).putInt(lastBatch, length);
            assertDamagedAt(lastBatch, damaged);
        }
    }

    @Test
    void aFlippedBitInTheFreeSpaceLosesNothing() {
        write(bytes(40));
        for (int position = segment.position(); position < SIZE; position++) {
            byte[] damaged = segment.array().clone();
            damaged[position] ^= 4;
            assertEquals(segment.position(), scan(damaged).end());
            assertEquals(
                    segment.position(),
                    SegmentScan.read(Path.of("1.log"), ByteBuffer.wrap(damaged), false, 0)
                            .end());
        }
    }

    private void write(byte[]... batch) {
        lastBatch = segment.position();
        for (byte[] payload : batch) {
            starts.add(segment.position());
            RecordCodec.write(segment, new LogRecord.Entry(starts.size(), 1, payload), lastBatch);
        }
    }

    private void clear() {
        Arrays.fill(segment.clear().array(), (byte) 0);
        starts.clear();
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static void assertDamagedAt(int offset, byte[] bytes) {
        String finding = assertThrows(DamagedData.class, () -> scan(bytes)).finding();
        assertTrue(finding.startsWith("log file 1.log is damaged at offset " + offset + ":"), finding);
    }

    private static SegmentScan scan(byte[] bytes) {
        return SegmentScan.read(Path.of("1.log"), ByteBuffer.wrap(bytes), true, 0);
    }
}
