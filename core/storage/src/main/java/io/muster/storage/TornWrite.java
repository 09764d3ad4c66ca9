package io.muster.storage;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/// Tells an interrupted write from damage. A crash leaves each sector of the last batch either written or as it was,
/// and a segment consists of zeros before it is written. So a record is torn only if one of its sectors is zero or
/// missing. Any other wrong byte is damage, and the record may have been acknowledged.
///
/// @param start the position of the first record that is not sound
record TornWrite(ByteBuffer segment, int start) {
    private static final int SECTOR = 512;
    // Every record has more bytes that are not zero.
    private static final int STRAY_BYTES = 2;
    // In a larger record, some bit would match the checksum by chance too often.
    private static final int SEARCHED_BYTES = 4096;

    /// Whether a crash can have left the segment like this.
    ///
    /// @param lastBatch the start of the previous record's batch
    boolean isPossible(int lastBatch) {
        if (lacksHeader()) {
            return !isOneBitFromSound(declaredEnd());
        }
        if (!RecordCodec.hasPlausibleHeader(segment, start, lastBatch)
                || !lacksPayload()
                || hasWrongLength()
                || isOneBitFromSound(declaredEnd())) {
            return false;
        }
        // The zeros may be the record's own, so the rest must also look like a part of the same batch.
        int batch = RecordCodec.batchStart(segment, start);
        for (TornWrite rest = next(); !rest.lacksHeader(); rest = rest.next()) {
            boolean explained = RecordCodec.hasPlausibleHeader(segment, rest.start, batch)
                    && RecordCodec.batchStart(segment, rest.start) == batch
                    && (RecordCodec.read(segment, rest.start) != null || rest.lacksPayload());
            if (!explained) {
                return false;
            }
        }
        return true;
    }

    /// Whether the file ends within the record.
    boolean isCutOff() {
        return start + RecordCodec.HEADER > segment.limit() || (!lacksHeader() && paddedEnd() > segment.limit());
    }

    /// Whether the rest of the segment has no record, although a bit may have flipped in it.
    boolean isBlank() {
        return isBlankUpTo(segment.limit());
    }

    private boolean lacksHeader() {
        int headerEnd = start + RecordCodec.HEADER;
        return headerEnd > segment.limit()
                || lacksSectorBefore(headerEnd)
                || isBlankUpTo(Math.max(headerEnd, sectorEnd(start)));
    }

    private boolean lacksPayload() {
        return paddedEnd() > segment.limit() || lacksSectorBefore((int) declaredEnd());
    }

    private TornWrite next() {
        return new TornWrite(segment, (int) Math.min(paddedEnd(), segment.limit()));
    }

    private long paddedEnd() {
        return (declaredEnd() + 7) & ~7;
    }

    private long declaredEnd() {
        return start + 4 > segment.limit()
                ? Long.MAX_VALUE
                : (long) start + RecordCodec.HEADER + Integer.toUnsignedLong(segment.getInt(start));
    }

    private boolean lacksSectorBefore(int end) {
        for (int from = start; from < end; from = sectorEnd(from)) {
            if (isUnwritten(from)) {
                return true;
            }
        }
        return false;
    }

    private boolean isUnwritten(int position) {
        return countSetBytes(Math.max(start, position - position % SECTOR), sectorEnd(position), 1) == 0;
    }

    // With a length that is too large, the zeros after the record would look like a lost sector of it.
    private boolean hasWrongLength() {
        int declared = segment.getInt(start);
        int written = endOfData() - start - RecordCodec.HEADER;
        return IntStream.concat(
                        IntStream.range(0, Integer.SIZE).map(bit -> declared & ~(1 << bit)),
                        IntStream.rangeClosed(written - 7, written + 16))
                .anyMatch(length -> length != declared && RecordCodec.matchesWithLength(segment, start, length));
    }

    // The start of the next sound record, or else the end of the bytes that are not zero.
    private int endOfData() {
        int end = start;
        for (int position = start + RecordCodec.HEADER; position + 8 <= segment.limit(); position += 8) {
            if (segment.getLong(position) != 0) {
                if (RecordCodec.read(segment, position) != null) {
                    return position;
                }
                end = position + 8;
            }
        }
        return end;
    }

    // A record may have zeros of its own that look like a lost sector.
    private boolean isOneBitFromSound(long end) {
        if (end > segment.limit() || end - start > SEARCHED_BYTES) {
            return false;
        }
        byte[] bytes = new byte[(int) end - start];
        segment.get(start, bytes);
        ByteBuffer copy = ByteBuffer.wrap(bytes);
        for (int i = 0; i < bytes.length; i++) {
            int bits = isUnwritten(start + i) ? 0 : Byte.SIZE;
            for (int bit = 0; bit < bits; bit++) {
                bytes[i] ^= (byte) (1 << bit);
                if (RecordCodec.read(copy, 0) != null) {
                    return true;
                }
                bytes[i] ^= (byte) (1 << bit);
            }
        }
        return false;
    }

    private boolean isBlankUpTo(int end) {
        return countSetBytes(start, end, STRAY_BYTES + 1) <= STRAY_BYTES;
    }

    private int countSetBytes(int from, int to, int most) {
        int count = 0;
        for (int i = from; i < Math.min(to, segment.limit()) && count < most; i++) {
            count += segment.get(i) == 0 ? 0 : 1;
        }
        return count;
    }

    private static int sectorEnd(int position) {
        return position - position % SECTOR + SECTOR;
    }
}
