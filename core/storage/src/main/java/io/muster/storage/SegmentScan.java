package io.muster.storage;

import io.muster.common.os.Reason;
import io.muster.storage.RecordCodec.Placed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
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
    /// @throws DamagedData when a crash does not explain a bad record, naming file and offset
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
        if (!clean && !isHarmless(new TornWrite(segment, position), last, lastBatch)) {
            throw damaged(file, position);
        }
        return new SegmentScan(records, ends, lastBatch, position, !clean);
    }

    static DamagedData damaged(Path file, int position) {
        return DamagedData.ofLog(
                "log file " + file + " is damaged at offset " + position
                        + ": the record there does not match its checksum, and it had been written in full",
                "the file");
    }

    /// Fills a buffer from an open segment. A disk reports a lost sector as an I/O error.
    static void readBytes(Path path, Disk.OpenFile file, ByteBuffer into, int position) throws IOException {
        try {
            file.read(into, position);
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw DamagedData.ofLog(
                    "log file " + path + " is damaged at offset " + (position + into.position()) + ": " + Reason.of(e),
                    "the file");
        }
    }

    private static boolean isHarmless(TornWrite rest, boolean last, int lastBatch) {
        return last ? !forcedLater(rest.segment(), rest.start()) && rest.isPossible(lastBatch) : rest.isBlank();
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
