package io.muster.storage;

import io.muster.storage.Disk.OpenFile;
import io.muster.storage.RecordCodec.Placed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// One read of consecutive entries from a log that is in use.
final class EntryReader {
    private final Disk disk;
    private final EntryIndex index;
    private final List<LogRecord.Entry> entries = new ArrayList<>();
    private long next;
    private long bytesLeft;

    EntryReader(Disk disk, EntryIndex index, long from, int maxBytes) {
        this.disk = disk;
        this.index = index;
        this.next = from;
        this.bytesLeft = maxBytes;
    }

    List<LogRecord.Entry> readThrough(long throughIndex) throws IOException {
        while (next <= throughIndex && bytesLeft >= 0) {
            EntryIndex.Span span = index.find(next);
            if (span == null) {
                break;
            }
            try (OpenFile file = disk.open(span.segment())) {
                ByteBuffer bytes = ByteBuffer.allocate(span.end() - span.start());
                file.read(bytes, span.start());
                collect(span, bytes.flip(), Math.min(throughIndex, span.lastIndex()));
            }
        }
        if (entries.isEmpty()) {
            throw new IOException("the log on disk does not contain entry " + next);
        }
        return entries;
    }

    private void collect(EntryIndex.Span span, ByteBuffer bytes, long throughIndex) throws IOException {
        int position = 0;
        while (next <= throughIndex && bytesLeft >= 0) {
            Placed placed = RecordCodec.read(bytes, position);
            if (placed == null) {
                throw new IOException(
                        "log file " + span.segment() + " is damaged at offset " + (span.start() + position));
            }
            if (placed.record() instanceof LogRecord.Entry entry && entry.index() == next) {
                bytesLeft -= entry.payload().length;
                if (bytesLeft >= 0 || entries.isEmpty()) {
                    entries.add(entry);
                    next++;
                }
            }
            position = placed.end();
        }
    }
}
