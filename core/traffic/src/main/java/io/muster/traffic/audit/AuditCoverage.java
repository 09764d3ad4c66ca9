package io.muster.traffic.audit;

import io.muster.traffic.audit.AuditReader.Timed;
import io.muster.traffic.audit.AuditSearch.Period;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Finds what a set of audit files lacks in the period of a query. It reports only what the lines prove.
final class AuditCoverage {
    /// The lines of one member so far.
    private static final class Log {
        private final Timed first;
        private Timed last;
        private long removedLines;

        // The members that its present run has listed, and since when.
        private final Map<String, Instant> listed = new HashMap<>();

        // The first batch of each run. A run of 0.4.0 does not tell it.
        private final Set<Long> batches = new HashSet<>();
        private boolean runHasBatch;
        private boolean runHasRequests;
        private boolean lacksBatch;

        // The end of its Raft log at its last stop; 0 if unknown.
        private long stopIndex;
        private Instant stoppedAt = Instant.EPOCH;

        Log(Timed first) {
            this.first = first;
            this.last = first;
        }
    }

    private record Span(Instant from, Instant to) {
        Span with(Span other) {
            return new Span(from.isBefore(other.from) ? from : other.from, to.isAfter(other.to) ? to : other.to);
        }

        String between() {
            return " between " + from + " and " + to;
        }
    }

    private record PeerRun(String member, long batch) {}

    private final AuditQuery query;
    private final Consumer<String> warnings;
    private final Map<String, Log> logs = new LinkedHashMap<>();
    private final Map<String, String> names = new HashMap<>();
    private final Map<String, Span> members = new LinkedHashMap<>();
    private final Map<PeerRun, Instant> peerRuns = new LinkedHashMap<>();

    AuditCoverage(AuditQuery query, Consumer<String> warnings) {
        this.query = query;
        this.warnings = warnings;
    }

    /// Takes each member's lines in their order. False for a line that two copies of a file have.
    boolean follow(Timed timed) {
        AuditLine line = timed.line();
        Log log = logs.get(line.memberId());
        if (log == null) {
            log = new Log(timed);
            logs.put(line.memberId(), log);
            if (lacksEarlierLines(line)
                    && query.since().isAfter(Instant.MIN)
                    && query.since().isBefore(timed.time())) {
                warnings.accept("lines of member " + line.member() + " are missing before " + line.time()
                        + "; name its older files, if it still has them");
            }
        } else if (log.last.line().equals(line)) {
            return false;
        } else {
            compare(log, timed);
        }
        log.last = timed;
        switch (line.operation()) {
            case AuditLine.LOST -> lost(line);
            case AuditLine.MEMBER -> member(log, timed);
            case AuditLine.PEER -> peer(timed);
            case AuditLine.START -> {}
            case AuditLine.STOP -> {
                log.stopIndex = number(line, ClusterLines.RAFT_INDEX, 10);
                log.stoppedAt = timed.time();
            }
            default -> log.runHasRequests = true;
        }
        return true;
    }

    /// Reports what only the end of the files shows.
    void finish() {
        logs.values().forEach(this::endRun);
        members.forEach((id, span) -> {
            if (!logs.containsKey(id)) {
                warnings.accept("no file has the log of member " + names.get(id) + " (" + id
                        + "), so the requests that it received are missing" + span.between()
                        + "; name its files, or set --audit-log on it");
            }
        });
        peerRuns.forEach((run, since) -> {
            Log log = logs.get(run.member);
            if (log != null
                    && !log.lacksBatch
                    && log.batches.stream().noneMatch(first -> ClusterLines.areOfOneRun(first, run.batch))) {
                warnings.accept("member " + log.last.line().member() + " received writes from " + since
                        + " on that are missing in its files; it ran without --audit-log, or it has further files");
            }
        });
    }

    List<Period> periods() {
        return logs.values().stream()
                .map(log -> new Period(
                        log.last.line().member(),
                        log.first.time(),
                        log.last.time(),
                        lacksEarlierLines(log.first.line()),
                        log.removedLines))
                .toList();
    }

    private static boolean lacksEarlierLines(AuditLine first) {
        return first.sequence() > 1;
    }

    private void compare(Log log, Timed timed) {
        AuditLine line = timed.line();
        AuditLine before = log.last.line();
        boolean restarted = line.sequence() == 1 || !line.run().equals(before.run());
        if (restarted) {
            endRun(log);
        }
        Span gap = new Span(log.last.time(), timed.time());
        if (!query.overlaps(gap.from, gap.to)) {
            return;
        }
        String subject = "member " + line.member();
        long missing = line.sequence() - before.sequence() - 1;
        if (line.sequence() == 1) {
            if (!before.operation().equals(AuditLine.STOP)) {
                warnings.accept(
                        subject + " has restarted without ending its log, so lines may be missing" + gap.between());
            }
        } else if (restarted || missing != line.counted() - before.counted() - (line.count() > 0 ? 1 : 0)) {
            warnings.accept("lines of " + subject + " are missing" + gap.between() + "; name all its files");
        } else {
            log.removedLines += missing;
        }
    }

    private void endRun(Log log) {
        log.listed.forEach((id, since) -> wasMember(id, new Span(since, log.last.time())));
        log.listed.clear();
        log.lacksBatch |=
                !log.runHasBatch && (log.runHasRequests || log.last.line().run().isEmpty());
        if (!log.last.line().operation().equals(AuditLine.STOP)) {
            log.stopIndex = 0;
        }
        log.runHasBatch = false;
        log.runHasRequests = false;
    }

    private void member(Log log, Timed timed) {
        AuditLine line = timed.line();
        String id = line.details().getOrDefault(ClusterLines.ID, "");
        names.put(id, line.details().getOrDefault(ClusterLines.NAME, ""));
        Instant since = log.listed.computeIfAbsent(id, _ -> timed.time());
        if (line.details().containsKey(ClusterLines.REMOVED)) {
            log.listed.remove(id);
            wasMember(id, new Span(since, timed.time()));
        }
        if (!id.equals(line.memberId())) {
            return;
        }
        log.batches.add(number(line, ClusterLines.BATCH, 16));
        log.runHasBatch = true;
        // Only a running member extends its Raft log.
        if (log.stopIndex > 0
                && number(line, ClusterLines.RAFT_INDEX, 10) > log.stopIndex
                && query.overlaps(log.stoppedAt, timed.time())) {
            warnings.accept("lines of member " + line.member() + " are missing"
                    + new Span(log.stoppedAt, timed.time()).between()
                    + "; it ran without --audit-log, or it has further files");
        }
        log.stopIndex = 0;
    }

    private void wasMember(String id, Span span) {
        if (query.overlaps(span.from, span.to)) {
            members.merge(id, span, Span::with);
        }
    }

    private void peer(Timed timed) {
        if (!query.overlaps(timed.time(), timed.time().plus(ClusterLines.PEER_PERIOD))) {
            return;
        }
        String id = timed.line().details().getOrDefault(ClusterLines.ID, "");
        long batch = number(timed.line(), ClusterLines.BATCH, 16);
        PeerRun run = peerRuns.keySet().stream()
                .filter(known -> known.member.equals(id) && ClusterLines.areOfOneRun(known.batch, batch))
                .findAny()
                .orElseGet(() -> new PeerRun(id, batch));
        peerRuns.putIfAbsent(run, timed.time());
    }

    private void lost(AuditLine line) {
        Map<String, String> loss = line.details();
        if (isInQuery(loss)) {
            warnings.accept("member " + line.member() + " has lost " + loss.get("lines") + " lines between "
                    + loss.get("from") + " and " + loss.get("to"));
        }
    }

    private boolean isInQuery(Map<String, String> loss) {
        try {
            return query.overlaps(
                    Instant.parse(loss.getOrDefault("from", "")), Instant.parse(loss.getOrDefault("to", "")));
        } catch (DateTimeException _) {
            return true;
        }
    }

    private static long number(AuditLine line, String detail, int radix) {
        try {
            return Long.parseUnsignedLong(line.details().getOrDefault(detail, "0"), radix);
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
