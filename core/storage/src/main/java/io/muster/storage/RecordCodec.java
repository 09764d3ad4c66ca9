package io.muster.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The encoding of a record within a segment, big-endian, padded with zeros to a multiple of eight:
///
/// | bytes | |
/// |---|---|
/// | 4 | length of the payload |
/// | 4 | CRC32C of everything else, including the length |
/// | 1 + 3 | type, and zeros |
/// | 4 | the start of the record's batch in the segment; a batch is forced at once |
/// | … | payload |
///
/// The last field tells damage from a crash: everything before the start of a later batch had been forced.
final class RecordCodec {
    static final int HEADER = 16;
    static final int FORMAT = 1;

    private static final byte HEAD = 1;
    private static final byte ENTRY = 2;
    private static final byte VOTE = 3;
    private static final byte TRUNCATED = 4;
    private static final byte REPLACED = 5;
    private static final byte COMMITTED = 6;

    private RecordCodec() {}

    /// The size of a record in bytes, including the padding.
    static int size(LogRecord record) {
        return padded(HEADER + payloadSize(record));
    }

    static void write(ByteBuffer to, LogRecord record, int batchStart) {
        int start = to.position();
        int length = payloadSize(record);
        to.putInt(length).putInt(0);
        switch (record) {
            case LogRecord.Head head ->
                to.putInt(HEAD << 24)
                        .putInt(batchStart)
                        .putInt(head.format())
                        .putInt(0)
                        .putLong(head.clusterId())
                        .putLong(head.memberId())
                        .putLong(head.sequence());
            case LogRecord.Entry entry ->
                to.putInt(ENTRY << 24)
                        .putInt(batchStart)
                        .putLong(entry.index())
                        .putLong(entry.term())
                        .put(entry.payload());
            case LogRecord.Vote vote ->
                to.putInt(VOTE << 24).putInt(batchStart).putLong(vote.term()).putLong(vote.votedFor());
            case LogRecord.Truncated truncated ->
                to.putInt(TRUNCATED << 24).putInt(batchStart).putLong(truncated.fromIndex());
            case LogRecord.Committed committed -> {
                to.putInt(COMMITTED << 24).putInt(batchStart).putLong(committed.index());
                // Releases up to 0.4.0 ignore this field.
                if (committed.history() != 0) {
                    to.putLong(committed.history());
                }
            }
            case LogRecord.Replaced replaced ->
                to.putInt(REPLACED << 24)
                        .putInt(batchStart)
                        .putLong(replaced.index())
                        .putLong(replaced.term());
        }
        to.putInt(start + 4, checksum(to, start, length));
        while ((to.position() - start) % 8 != 0) {
            to.put((byte) 0);
        }
    }

    /// The record at `position` of a segment; null when there is no sound one.
    static @Nullable Placed read(ByteBuffer segment, int position) {
        int size = intactSize(segment, position);
        if (size == 0) {
            return null;
        }
        ByteBuffer payload = segment.slice(position + HEADER, segment.getInt(position));
        LogRecord record = parse((byte) (segment.getInt(position + 8) >>> 24), payload);
        return record == null ? null : new Placed(record, segment.getInt(position + 12), position + size);
    }

    /// The size of the record at `position`, including the padding; 0 unless it matches its checksum.
    static int intactSize(ByteBuffer segment, int position) {
        int room = segment.limit() - position - HEADER;
        if (room < 0) {
            return 0;
        }
        int length = segment.getInt(position);
        int type = segment.getInt(position + 8);
        if (length < 0 || length > room || type == 0 || (type & 0xFFFFFF) != 0) {
            return 0;
        }
        return segment.getInt(position + 4) == checksum(segment, position, length) ? padded(HEADER + length) : 0;
    }

    /// Whether the header at `position` could be that of the next record, whatever its checksum.
    ///
    /// @param lastBatch the start of the previous record's batch
    static boolean hasPlausibleHeader(ByteBuffer segment, int position, int lastBatch) {
        int length = segment.getInt(position);
        int type = segment.getInt(position + 8);
        int batchStart = batchStart(segment, position);
        boolean fits =
                switch ((byte) (type >>> 24)) {
                    case HEAD -> length == 32;
                    case ENTRY -> length >= 16;
                    case VOTE, REPLACED -> length == 16;
                    case TRUNCATED -> length == 8;
                    case COMMITTED -> length == 8 || length == 16;
                    default -> false;
                };
        return fits && (type & 0xFFFFFF) == 0 && (batchStart == position || batchStart == lastBatch);
    }

    /// The start of the batch that the header at `position` names.
    static int batchStart(ByteBuffer segment, int position) {
        return segment.getInt(position + 12);
    }

    /// Whether the record at `position` would match its checksum if its header had this length.
    static boolean matchesWithLength(ByteBuffer segment, int position, int length) {
        if (length < 0 || length > segment.limit() - position - HEADER) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(4).putInt(0, length));
        crc.update(segment.slice(position + 8, HEADER - 8 + length));
        return segment.getInt(position + 4) == (int) crc.getValue();
    }

    /// A record with its place.
    ///
    /// @param batchStart the start of the batch that it was forced with
    /// @param end the start of the next record
    record Placed(LogRecord record, int batchStart, int end) {}

    private static @Nullable LogRecord parse(byte type, ByteBuffer payload) {
        try {
            return parsed(type, payload);
        } catch (BufferUnderflowException e) {
            return null;
        }
    }

    private static @Nullable LogRecord parsed(byte type, ByteBuffer payload) {
        return switch (type) {
            case HEAD -> {
                int format = payload.getInt();
                payload.getInt();
                yield new LogRecord.Head(format, payload.getLong(), payload.getLong(), payload.getLong());
            }
            case ENTRY -> {
                long index = payload.getLong();
                long term = payload.getLong();
                byte[] bytes = new byte[payload.remaining()];
                payload.get(bytes);
                yield new LogRecord.Entry(index, term, bytes);
            }
            case VOTE -> new LogRecord.Vote(payload.getLong(), payload.getLong());
            case TRUNCATED -> new LogRecord.Truncated(payload.getLong());
            case COMMITTED ->
                new LogRecord.Committed(payload.getLong(), payload.hasRemaining() ? payload.getLong() : 0);
            case REPLACED -> new LogRecord.Replaced(payload.getLong(), payload.getLong());
            default -> null;
        };
    }

    private static int payloadSize(LogRecord record) {
        return switch (record) {
            case LogRecord.Head _ -> 32;
            case LogRecord.Entry entry -> 16 + entry.payload().length;
            case LogRecord.Vote _, LogRecord.Replaced _ -> 16;
            case LogRecord.Truncated _ -> 8;
            case LogRecord.Committed committed -> committed.history() == 0 ? 8 : 16;
        };
    }

    private static int padded(int size) {
        return (size + 7) & ~7;
    }

    private static int checksum(ByteBuffer buffer, int start, int length) {
        CRC32C crc = new CRC32C();
        ByteBuffer record = buffer.slice(start, HEADER + length);
        crc.update(record.limit(4));
        crc.update(record.limit(HEADER + length).position(8));
        return (int) crc.getValue();
    }
}
