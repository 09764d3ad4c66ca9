package io.muster.traffic.audit;

import io.muster.traffic.audit.AuditReader.Timed;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One pass over audit files, merged by time. It holds one line of each.
public final class AuditSearch {
    /// A line that the query wants.
    ///
    /// @param keys its wanted keys; for the end of a lease, those that earlier lines have given the lease
    public record Match(AuditLine line, List<AuditLine.Keys> keys) {}

    /// The time that the files cover for one member.
    public record Period(String member, Instant from, Instant to) {}

    private record Seen(Instant first, Timed last) {}

    private final AuditQuery query;
    private final Consumer<String> warnings;
    private final PriorityQueue<Timed> heads = new PriorityQueue<>(Comparator.comparing(Timed::time)
            .thenComparingLong(timed -> timed.line().sequence()));
    private final Map<String, Seen> members = new LinkedHashMap<>();
    private final LeasedKeys leases = new LeasedKeys();

    /// @param warnings told of gaps and damaged lines, in texts that may have any character
    public AuditSearch(List<AuditReader> files, AuditQuery query, Consumer<String> warnings) {
        this.query = query;
        this.warnings = warnings;
        files.forEach(this::advance);
    }

    /// The next match; null at the end.
    public @Nullable Match next() {
        for (Timed timed = heads.poll(); timed != null; timed = heads.poll()) {
            advance(timed.source());
            Match match = follow(timed) ? match(timed) : null;
            if (match != null) {
                return match;
            }
        }
        if (leases.hasOverflowed()) {
            warnings.accept("too many of these keys have leases to find the end of each; use a longer prefix");
        }
        return null;
    }

    /// What has been read so far.
    public List<Period> periods() {
        return members.values().stream()
                .map(seen -> new Period(
                        seen.last().line().member(), seen.first(), seen.last().time()))
                .toList();
    }

    private void advance(AuditReader file) {
        Timed next = file.next(warnings);
        if (next != null) {
            heads.add(next);
        }
    }

    /// Reports gaps. False for the log's own lines, and for a line that two copies of a file have.
    private boolean follow(Timed timed) {
        AuditLine line = timed.line();
        Seen seen = members.get(line.memberId());
        members.put(line.memberId(), new Seen(seen == null ? timed.time() : seen.first(), timed));
        if (seen != null && seen.last().line().equals(line)) {
            return false;
        }
        String subject = "member " + line.member();
        if (seen != null && query.overlaps(seen.last().time(), timed.time())) {
            AuditLine before = seen.last().line();
            String between = " between " + before.time() + " and " + line.time();
            if (line.sequence() == 1) {
                if (!before.operation().equals(AuditLine.STOP)) {
                    warnings.accept(
                            subject + " has restarted without ending its log, so lines may be missing" + between);
                }
            } else if (line.sequence() != before.sequence() + 1) {
                warnings.accept("lines of " + subject + " are missing" + between + "; name all its files");
            }
        }
        if (line.operation().equals(AuditLine.LOST) && isInQuery(line.details())) {
            Map<String, String> loss = line.details();
            warnings.accept(subject + " has lost " + loss.get("lines") + " lines between " + loss.get("from") + " and "
                    + loss.get("to"));
        }
        return !line.operation().startsWith("Audit/");
    }

    private boolean isInQuery(Map<String, String> loss) {
        try {
            return query.overlaps(
                    Instant.parse(loss.getOrDefault("from", "")), Instant.parse(loss.getOrDefault("to", "")));
        } catch (DateTimeException _) {
            return true;
        }
    }

    private @Nullable Match match(Timed timed) {
        AuditLine line = timed.line();
        boolean certain = line.result() == AuditResult.OK;
        boolean followsLeases =
                query.keys() != null && line.api().equals("v3") && (certain || line.result() == AuditResult.UNKNOWN);
        boolean withReads = query.reads() || line.result() == AuditResult.DENIED;
        List<AuditLine.Keys> found = new ArrayList<>();
        for (AuditLine.Keys keys : line.keys()) {
            KeyUse use = keys.use();
            if (query.concerns(line, use) && (withReads || !use.action().equals(KeyUse.READ))) {
                found.add(keys);
                if (followsLeases) {
                    leases.apply(use, certain);
                }
            }
        }
        if (followsLeases
                && (line.operation().equals(AuditLine.LEASE_EXPIRY)
                        || line.operation().equals(AuditLine.LEASE_REVOCATION))) {
            leases.end(line.details().getOrDefault(AuditEvent.LEASE, ""), certain)
                    .forEach(use -> found.add(AuditLine.Keys.of(use)));
        }
        boolean wanted = query.keys() == null ? withReads || !line.read() : !found.isEmpty();
        return wanted && query.isFromUser(line) && query.overlaps(timed.time(), timed.time())
                ? new Match(line, found)
                : null;
    }
}
