package io.muster.backup.upload;

import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.upload.OwnLog.Relation;
import io.muster.backup.upload.ProofMailbox.Request;
import io.muster.backup.upload.ProofMailbox.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/// Exchanges [PrunedPoints] with the other members. A member that has caught up from a snapshot knows
/// nothing of earlier entries, not even of those that it had: the sender may have started from an old disk.
///
/// A response has an *anchor*, a later entry that both logs must have. On both members, a quorum must have
/// confirmed the data at that entry, because until then a log may have entries of two forks. For one thread.
final class PeerProofs {
    // Members compare their data at least every five seconds.
    private static final long PATIENCE_NANOS = Duration.ofSeconds(12).toNanos();
    private static final int LAGS_BETWEEN_REPETITIONS = 8;

    private final BackupSource source;
    private final ObjectStore store;
    private final OwnLog log;
    private final PrunedPoints pruned;
    private final ProofMailbox mailbox;
    private final Map<Pair, Long> firstAsked = new HashMap<>();
    private long askedAboutNanos;
    private long askedForEarlierNanos;
    private long askedBefore;

    private record Pair(TimelineId own, TimelineId other) {}

    /// Tells whether the member's backup has an entry as part of the member's log.
    interface Archive {
        boolean has(LogPoint point) throws IOException;
    }

    PeerProofs(BackupSource source, ObjectStore store, OwnLog log, PrunedPoints pruned) {
        this.source = source;
        this.store = store;
        this.log = log;
        this.pruned = pruned;
        this.mailbox = new ProofMailbox(source);
    }

    /// Asks for the ends of those timelines to which the log does not reach back.
    void askAbout(TimelineId own, List<TimelineSummary> timelines) throws IOException {
        long firstIndex = source.log().firstIndex();
        List<TimelineSummary> open = timelines.stream()
                .filter(each -> each.id().cluster() == own.cluster())
                .filter(each -> each.tip().isKnown() && each.tip().index() < firstIndex)
                .toList();
        boolean recent = open.stream()
                .anyMatch(each -> !firstAsked.containsKey(new Pair(own, each.id())) || isAwaited(own, each));
        if (open.isEmpty() || mailbox.otherMembers().isEmpty() || !(recent || isLongAgo(askedAboutNanos))) {
            return;
        }
        List<LogPoint> wanted = new ArrayList<>();
        for (TimelineSummary each : open) {
            wanted.add(each.tip());
            // The last write may have expired from the other backups long before the end does.
            if (each.id().branch().isEmpty()) {
                new Timeline(store, each.id(), source.settings().key())
                        .branchesAfter(each.end() - 1)
                        .forEach(branch -> wanted.add(branch.end()));
            }
        }
        askedAboutNanos = source.nanoTime();
        open.forEach(each -> firstAsked.putIfAbsent(new Pair(own, each.id()), askedAboutNanos));
        mailbox.askAll(new Request(firstIndex, 0, wanted));
    }

    /// Whether a response about a timeline may still be on its way.
    boolean isAwaited(TimelineId own, TimelineSummary other) {
        Long asked = firstAsked.get(new Pair(own, other.id()));
        return asked != null && source.nanoTime() - asked < PATIENCE_NANOS;
    }

    /// Asks for all that the others remember from before this member's log. Call while the target fails,
    /// so that the proofs outlast the members that have them.
    void askForEarlier() throws IOException {
        long firstIndex = source.log().firstIndex();
        long before = Math.min(firstIndex, pruned.firstIndex());
        if (before != askedBefore || isLongAgo(askedForEarlierNanos)) {
            askedBefore = before;
            askedForEarlierNanos = source.nanoTime();
            mailbox.askAll(new Request(firstIndex, before, List.of()));
        }
    }

    /// Adds the entries from the responses so far to the [PrunedPoints]. Returns whether there were any.
    boolean accept() throws IOException {
        long confirmed = confirmedIndex();
        boolean added = false;
        for (Response response : mailbox.takeResponses(each -> each.anchor().index() <= confirmed)
                .values()) {
            added |= pruned.add(response.points(), response.anchor());
        }
        return added;
    }

    /// Responds to the requests so far, as soon as the asking member's log can have an anchor.
    ///
    /// @param failing whether the target fails, so that this member cannot record there what it remembers
    void respond(Archive archive, boolean failing) throws IOException {
        long confirmed = confirmedIndex();
        for (Map.Entry<Long, Request> waiting :
                mailbox.takeRequests(each -> each.firstIndex() <= confirmed).entrySet()) {
            Optional<LogPoint> anchor = log.lastBatch(confirmed);
            if (anchor.isPresent()) {
                List<LogPoint> points = find(waiting.getValue(), anchor.get(), archive, failing);
                // The log may have been replaced meanwhile.
                if (!points.isEmpty() && log.relationTo(anchor.get()) == Relation.CONTAINED) {
                    mailbox.respond(waiting.getKey(), new Response(anchor.get(), points));
                }
            }
        }
    }

    private List<LogPoint> find(Request request, LogPoint anchor, Archive archive, boolean failing) throws IOException {
        boolean withEarlier = failing && request.before() > 0;
        if (withEarlier) {
            pruned.addFollowing();
        }
        NavigableMap<Long, Long> remembered = pruned.read();
        List<LogPoint> found = new ArrayList<>();
        for (LogPoint point : request.wanted()) {
            Relation relation = log.relationTo(point);
            if (point.isKnown()
                    && (relation == Relation.CONTAINED
                            || (relation == Relation.PRUNED
                                    && (remembered.getOrDefault(point.index(), 0L) == point.fingerprint()
                                            || archive.has(point))))) {
                found.add(point);
            }
        }
        Stream<LogPoint> earlier = remembered.headMap(withEarlier ? request.before() : 0).entrySet().stream()
                .map(point -> new LogPoint(point.getKey(), point.getValue()));
        return Stream.concat(found.stream(), earlier)
                .filter(point -> point.index() <= anchor.index())
                .toList();
    }

    private long confirmedIndex() {
        return source.isInDoubt() ? 0 : source.log().confirmedIndex();
    }

    private boolean isLongAgo(long nanos) {
        return source.nanoTime() - nanos >= LAGS_BETWEEN_REPETITIONS * source.lagNanos();
    }
}
