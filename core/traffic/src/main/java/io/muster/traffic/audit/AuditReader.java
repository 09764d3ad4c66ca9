package io.muster.traffic.audit;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// The lines of one audit file, which may be compressed with gzip. It skips damaged lines, and reports them.
public final class AuditReader implements Closeable {
    // Above the longest line that an event can have.
    private static final int LINE_BYTES = 1 << 20;

    /// A line with its parsed time.
    record Timed(Instant time, AuditLine line, int bytes, AuditReader source) {}

    private final String name;
    private final InputStream in;
    private final byte[] buffer = new byte[16 << 10];
    private int position;
    private int limit;
    private long skipped;
    private long newer;
    private @Nullable Timed last;
    private boolean unordered;

    /// @param name stands for the file in messages
    public AuditReader(String name, InputStream source) throws IOException {
        this.name = name;
        InputStream buffered = new BufferedInputStream(source);
        buffered.mark(2);
        boolean compressed = buffered.read() == 0x1f && buffered.read() == 0x8b;
        buffered.reset();
        this.in = compressed ? new GZIPInputStream(buffered) : buffered;
    }

    /// Null at the end.
    @Nullable
    Timed next(Consumer<String> warnings) {
        try {
            for (byte[] text = readLine(); text != null; text = readLine()) {
                Timed line = text.length == 0 ? null : parse(text);
                if (line != null) {
                    checkOrder(line, warnings);
                    return line;
                }
            }
        } catch (IOException e) {
            warnings.accept("cannot read the rest of " + name + ": " + e.getMessage());
        }
        if (skipped > 0) {
            warnings.accept("skipped " + skipped + " lines of " + name + " that are incomplete or no audit lines");
        }
        if (newer > 0) {
            warnings.accept("skipped " + newer + " lines of " + name + " with a newer format; upgrade etcdctl");
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private void checkOrder(Timed next, Consumer<String> warnings) {
        if (!unordered
                && last != null
                && last.time.getEpochSecond() > next.time.getEpochSecond() + 1
                && !(last.line.isOfRun(next.line) && last.line.sequence() < next.line.sequence())) {
            unordered = true;
            warnings.accept("the time in " + name + " goes back from " + last.time + " to " + next.time
                    + ", so the order and gaps may be wrong; name joined files separately");
        }
        last = next;
    }

    private @Nullable Timed parse(byte[] text) {
        try {
            AuditLine line = AuditJson.read(text);
            if (line != null && line.format() > AuditLine.FORMAT) {
                newer++;
                return null;
            }
            if (line != null && line.format() == AuditLine.FORMAT) {
                for (AuditLine.Keys keys : line.keys()) {
                    var _ = keys.use();
                }
                if (!line.since().isEmpty()) {
                    var _ = Instant.parse(line.since());
                }
                return new Timed(Instant.parse(line.time()), line, text.length, this);
            }
        } catch (IOException | DateTimeException | IllegalArgumentException _) {
            // Counted below.
        }
        skipped++;
        return null;
    }

    // The excess of a long line is dropped, which makes it malformed.
    private byte @Nullable [] readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(512);
        while (true) {
            if (position == limit) {
                position = 0;
                limit = Math.max(0, in.read(buffer));
                if (limit == 0) {
                    return line.size() == 0 ? null : line.toByteArray();
                }
            }
            int start = position;
            while (position < limit && buffer[position] != '\n') {
                position++;
            }
            line.write(buffer, start, Math.min(position - start, LINE_BYTES - line.size()));
            if (position < limit) {
                position++;
                return line.toByteArray();
            }
        }
    }
}
