package io.muster.storage;

import io.muster.storage.RecordCodec.Placed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The content of a segment that was read back.
///
/// @param records the sound records, in order
/// @param ends the position after each record
/// @param lastBatch the start of the last record's batch; everything before it had been forced
/// @param end the position of the next record
/// @param torn whether an incomplete write follows, which must be cut off: the process or the machine stopped
///     before it was forced, so it was never acknowledged
record SegmentScan(List<LogRecord> records, List<Integer> ends, int lastBatch, int end, boolean torn) {
    private static final byte[] NO_PAYLOAD = {};

    /// Reads a segment.
    ///
    /// @param last whether this is the newest segment; only its end can be incomplete
    /// @param snapshotIndex entries up to this index are returned without their payload
    /// @throws UnusableDataDir when forced data is damaged, naming file and offset
    static SegmentScan read(Path file, ByteBuffer segment, boolean last, long snapshotIndex) {
        List<LogRecord> records = new ArrayList<>();
        List<Integer> ends = new ArrayList<>();
        int position = 0;
        int lastBatch = 0;
        Placed placed = RecordCodec.read(segment, position);
        // A truncated file may end in the padding of a record.
        while (placed != null && placed.end() <= segment.limit()) {
            records.add(
                    placed.record() instanceof LogRecord.Entry entry && entry.index() <= snapshotIndex
                            ? new LogRecord.Entry(entry.index(), entry.term(), NO_PAYLOAD)
                            : placed.record());
            lastBatch = placed.batchStart();
            position = placed.end();
            ends.add(position);
            placed = RecordCodec.read(segment, position);
        }
        boolean clean = isZero(segment, position);
        if (!clean && (!last || forcedLater(segment, position))) {
            throw new UnusableDataDir("log file " + file + " is damaged at offset " + position
                    + ": the record there does not match its checksum, and it had been written in full;"
                    + " restore the file" + UnusableDataDir.OR_REJOIN);
        }
        return new SegmentScan(records, ends, lastBatch, position, !clean);
    }

    // Records are written only after the previous batch was forced. So a later record whose batch starts
    // after the damaged place proves that the place had been sound.
    private static boolean forcedLater(ByteBuffer segment, int bad) {
        for (int position = bad + 8; position + RecordCodec.HEADER <= segment.limit(); position += 8) {
            Placed placed = RecordCodec.read(segment, position);
            if (placed != null && placed.batchStart() > bad) {
                return true;
            }
        }
        return false;
    }

    private static boolean isZero(ByteBuffer segment, int from) {
        int position = from;
        for (; position + 8 <= segment.limit(); position += 8) {
            if (segment.getLong(position) != 0) {
                return false;
            }
        }
        for (; position < segment.limit(); position++) {
            if (segment.get(position) != 0) {
                return false;
            }
        }
        return true;
    }
}
