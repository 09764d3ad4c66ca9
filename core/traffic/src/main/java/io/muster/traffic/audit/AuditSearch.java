package io.muster.traffic.audit;

import io.muster.traffic.audit.AuditReader.Timed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One pass over audit files, in the order of revisions. It holds one line of each file, and a [RevisionOrder].
public final class AuditSearch {
    /// A line that the query wants.
    ///
    /// @param keys its wanted keys; for a line of 0.4.0 about the end of a lease, those of another member's line
    public record Match(AuditLine line, List<AuditLine.Keys> keys) {}

    /// The time that the files cover for one member.
    ///
    /// @param hadEarlier whether the member has written earlier lines
    /// @param removedLines the lines of requests without effect that are missing in that time
    public record Period(String member, Instant from, Instant to, boolean hadEarlier, long removedLines) {}

    private static final Comparator<Timed> BY_SEQUENCE =
            Comparator.comparingLong(timed -> timed.line().sequence());
    private static final Comparator<Timed> BY_TIME =
            Comparator.comparing(Timed::time).thenComparing(BY_SEQUENCE);

    private final AuditQuery query;
    private final Consumer<String> warnings;

    // The next line of each file, by member.
    private final Map<String, Queue<Timed>> heads = new LinkedHashMap<>();
    private final AuditCoverage coverage;
    private final RevisionEras eras = new RevisionEras();
    private final RevisionOrder order;
    private long endsWithoutKeys;
    private boolean finished;

    /// @param warnings told of gaps and damaged lines, in texts that may have any character
    public AuditSearch(List<AuditReader> files, AuditQuery query, Consumer<String> warnings) {
        this.query = query;
        this.warnings = warnings;
        this.coverage = new AuditCoverage(query, warnings);
        this.order = new RevisionOrder(warnings);
        files.forEach(this::advance);
    }

    /// The next match; null at the end.
    public @Nullable Match next() {
        for (RevisionOrder.Row row = nextRow(); row != null; row = nextRow()) {
            if (!query.isFromUser(row.line) || !query.overlaps(row.line, row.time)) {
                continue;
            }
            if (query.keys() == null || !row.keys.isEmpty()) {
                return new Match(row.line, row.keys);
            }
            endsWithoutKeys++;
        }
        if (!finished) {
            finished = true;
            coverage.finish();
            if (endsWithoutKeys > 0) {
                warnings.accept("release 0.4.0 has logged " + endsWithoutKeys + " ends of leases without their keys;"
                        + " to find one, search without --key and --prefix for the lease of the key's last put");
            }
        }
        return null;
    }

    /// What has been read so far.
    public List<Period> periods() {
        return coverage.periods();
    }

    private RevisionOrder.@Nullable Row nextRow() {
        while (!order.isFull()) {
            Timed timed = nextLine();
            if (timed == null) {
                break;
            }
            if (coverage.follow(timed)) {
                select(timed, eras.of(timed.line()));
            }
        }
        return order.take();
    }

    // The earliest line, unless another member's next one has a lower revision. So a skewed clock fills no window.
    private @Nullable Timed nextLine() {
        Timed next = null;
        for (Queue<Timed> member : heads.values()) {
            Timed head = member.peek();
            next = head != null && (next == null || BY_TIME.compare(head, next) < 0) ? head : next;
        }
        if (next == null) {
            return null;
        }
        for (Queue<Timed> member : heads.values()) {
            Timed head = member.peek();
            next = head != null && precedes(head.line(), next.line()) ? head : next;
        }
        linesOf(next).remove();
        advance(next.source());
        return next;
    }

    private static boolean precedes(AuditLine line, AuditLine other) {
        return line.position() > 0
                && line.position() < other.position()
                && line.api().equals(other.api())
                && !line.history().isEmpty()
                && line.history().equals(other.history());
    }

    private void advance(AuditReader file) {
        Timed next = file.next(warnings);
        if (next != null) {
            linesOf(next).add(next);
        }
    }

    private Queue<Timed> linesOf(Timed timed) {
        return heads.computeIfAbsent(
                timed.line().memberId(),
                _ -> new PriorityQueue<>((a, b) -> (a.line().isOfRun(b.line()) ? BY_SEQUENCE : BY_TIME).compare(a, b)));
    }

    private void select(Timed timed, int era) {
        AuditLine line = timed.line();
        if (line.operation().startsWith("Audit/")) {
            return;
        }
        boolean withReads = query.reads() || line.result() == AuditResult.DENIED;
        List<AuditLine.Keys> found = new ArrayList<>();
        for (AuditLine.Keys keys : line.keys()) {
            KeyUse use = keys.use();
            if (query.concerns(line, use) && (withReads || !use.action().equals(KeyUse.READ))) {
                found.add(keys);
            }
        }
        boolean wanted = query.keys() == null ? withReads || !line.read() : !found.isEmpty();
        // The sender and the time of an end are known once the members' lines are joined.
        if (line.isEnd()
                ? wanted || line.run().isEmpty()
                : wanted && query.isFromUser(line) && query.overlaps(line, timed.time())) {
            order.add(timed, found, era);
        }
    }
}
