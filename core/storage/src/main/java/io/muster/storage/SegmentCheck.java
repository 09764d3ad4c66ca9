package io.muster.storage;

import io.muster.storage.Disk.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/// Reads the durable part of a segment again, piece by piece, while the WAL is in use.
final class SegmentCheck {
    private static final int PIECE = 1 << 18;

    private SegmentCheck() {}

    /// Checks every record before `end`.
    ///
    /// @param afterBytes gets the size of each piece that was read
    /// @throws DamagedData naming the file and the offset
    static void run(Disk disk, Path segment, int end, LongConsumer afterBytes) throws IOException {
        try (OpenFile file = disk.open(segment)) {
            if (file.size() < end) {
                throw SegmentScan.damaged(segment, (int) file.size());
            }
            ByteBuffer usual = ByteBuffer.allocate(Math.min(PIECE, end));
            for (int position = 0; position < end; ) {
                ByteBuffer piece = read(segment, file, position, usual.clear().limit(Math.min(PIECE, end - position)));
                long first = piece.limit() < 4 ? 0 : RecordCodec.HEADER + Integer.toUnsignedLong(piece.getInt(0));
                if (first > piece.limit() && first <= end - position) {
                    piece = read(segment, file, position, ByteBuffer.allocate((int) first));
                }
                int sound = soundBytes(piece);
                if (sound == 0) {
                    throw SegmentScan.damaged(segment, position);
                }
                position += sound;
                afterBytes.accept(sound);
            }
        }
    }

    private static ByteBuffer read(Path segment, OpenFile file, int position, ByteBuffer bytes) throws IOException {
        SegmentScan.readBytes(segment, file, bytes, position);
        return bytes.flip();
    }

    private static int soundBytes(ByteBuffer piece) {
        int end = 0;
        for (int size = RecordCodec.intactSize(piece, 0); size > 0; size = RecordCodec.intactSize(piece, end)) {
            end += size;
        }
        return end;
    }
}
