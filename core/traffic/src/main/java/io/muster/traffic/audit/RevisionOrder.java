package io.muster.traffic.audit;

import io.muster.traffic.audit.AuditReader.Timed;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A window of lines, in which those of each API and era swap places until their revisions ascend. Lines without a
/// revision keep their places. The members' lines about one end of a lease or a TTL become one.
final class RevisionOrder {
    private static final long WINDOW_BYTES = 24 << 20;
    private static final int LINE_BYTES = 400;
    private static final int REMEMBERED_ENDS = 50_000;

    /// A line with its wanted keys.
    static final class Row {
        AuditLine line;
        Instant time;
        List<AuditLine.Keys> keys;
        private final Scale scale;
        private final int rank;
        private final long arrival;
        private long bytes;
        private @Nullable End end;

        private Row(Timed timed, List<AuditLine.Keys> keys, Scale scale, long arrival) {
            this.scale = scale;
            this.line = timed.line();
            this.time = timed.time();
            this.keys = keys;
            this.arrival = arrival;
            // A lock has the revision at which it was acquired, so it follows the release.
            this.rank = line.tookPosition() ? 0 : line.releasesLock() ? 1 : 2;
        }
    }

    private record Scale(int era, String api) {}

    private record End(Scale scale, long position, String lease) {}

    private static final Comparator<Row> ORDER = Comparator.<Row>comparingLong(row -> row.line.position())
            .thenComparingInt(row -> row.rank)
            .thenComparingLong(row -> row.arrival);

    private final Consumer<String> warnings;
    private final Map<Scale, Queue<Row>> numbered = new HashMap<>();
    private final Queue<Row> unnumbered = new ArrayDeque<>();

    // For each place, the rows of which the first takes it.
    private final Queue<Queue<Row>> places = new ArrayDeque<>();

    // The position of the last change that has left the window.
    private final Map<Scale, Long> passed = new HashMap<>();

    // The row is null once it has left the window.
    private final LinkedHashMap<End, @Nullable Row> ends = new LinkedHashMap<>();
    private long bytes;
    private long arrivals;
    private boolean warned;

    RevisionOrder(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    boolean isFull() {
        return bytes > WINDOW_BYTES;
    }

    void add(Timed timed, List<AuditLine.Keys> keys, int era) {
        AuditLine line = timed.line();
        Scale scale = new Scale(era, line.api());
        Row row = new Row(timed, keys, scale, arrivals++);
        if (line.isEnd()) {
            End end = new End(scale, line.position(), line.details().getOrDefault(AuditEvent.LEASE, ""));
            if (ends.containsKey(end)) {
                join(ends.get(end), timed, keys);
                return;
            }
            row.end = end;
            ends.put(end, row);
            if (ends.size() > REMEMBERED_ENDS) {
                ends.pollFirstEntry();
            }
        }
        weigh(row, timed);
        Queue<Row> rows =
                line.position() == 0 ? unnumbered : numbered.computeIfAbsent(scale, _ -> new PriorityQueue<>(ORDER));
        rows.add(row);
        places.add(rows);
    }

    /// Null if the window is empty.
    @Nullable
    Row take() {
        Queue<Row> rows = places.poll();
        if (rows == null) {
            return null;
        }
        Row row = rows.remove();
        bytes -= row.bytes;
        if (row.end != null) {
            ends.replace(row.end, null);
        }
        long position = row.line.position();
        if (row.rank == 0 && passed.merge(row.scale, position, Math::max) > position && !warned) {
            warned = true;
            warnings.accept("too many lines match to order them all by revision, first at " + position
                    + "; use a longer prefix or a shorter period");
        }
        return row;
    }

    // A request's line has the sender, but lacks the keys if 0.4.0 wrote it.
    private void join(@Nullable Row row, Timed other, List<AuditLine.Keys> keys) {
        if (row == null) {
            return;
        }
        if (row.keys.isEmpty() && !keys.isEmpty()) {
            row.keys = keys;
            weigh(row, other);
        }
        if (worth(other.line()) > worth(row.line)) {
            row.line = other.line();
            row.time = other.time();
            weigh(row, other);
        }
    }

    private static int worth(AuditLine end) {
        return end.applied() ? 1 : end.operation().equals(AuditLine.LEASE_REVOCATION) ? 2 : 0;
    }

    private void weigh(Row row, Timed part) {
        long more = LINE_BYTES + 3L * part.bytes();
        row.bytes += more;
        bytes += more;
    }
}
