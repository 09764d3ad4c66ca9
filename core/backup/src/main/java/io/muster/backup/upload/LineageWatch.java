package io.muster.backup.upload;

import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.Extents;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.upload.BackupHealth.Job;
import io.muster.backup.upload.OwnLog.Relation;
import io.muster.backup.upload.TimelineSearch.Found;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the records of the member's timeline complete, and reports the writes in the target that the cluster lacks.
/// Every member runs it after the rounds of its [Uploader], on that thread.
final class LineageWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final int ROUNDS_BETWEEN_READS = 4;
    // By then, the member has applied whatever another one has uploaded before the failure.
    private static final int NOTED_FAILURES = 2;
    // Unless it has just started, and is still catching up.
    private static final int FAILURES_BETWEEN_NOTES = 16;
    // S3 refuses a request whose signature is older.
    private static final Duration UPLOAD_DELAY = Duration.ofMinutes(15);

    private final BackupSource source;
    private final ObjectStore store;
    private final BackupHealth health;
    private final LineageReader reader;
    private final LineageReads reads;
    private final OwnLog log;
    private final PrunedPoints pruned;
    private final PeerProofs peers;
    private final OwnAncestry ancestry;
    private Optional<Seat> examined = Optional.empty();
    private Optional<Seat> readFor = Optional.empty();
    private Optional<BackupLineage> lastRead = Optional.empty();
    private Instant movedAt = Instant.EPOCH;
    private long ownStart;
    private boolean recorded;
    private boolean suspicious;
    private int idleRounds;
    private int failures;

    /// The member's place in the target.
    ///
    /// @param proved whether its log has the timeline's head
    /// @param writes whether it has written that head
    private record Seat(TimelineId timeline, boolean proved, boolean writes) {}

    LineageWatch(BackupSource source, ObjectStore store, BackupHealth health) {
        this.source = source;
        this.store = store;
        this.health = health;
        this.reader = new LineageReader(store, source.settings().key());
        this.reads = new LineageReads(source, reader);
        this.log = new OwnLog(source);
        this.pruned = new PrunedPoints(source, log);
        this.peers = new PeerProofs(source, store, log, pruned);
        this.ancestry = new OwnAncestry(source, store);
    }

    /// Call after a round without a failure.
    ///
    /// @param found the timeline that the member continues, with its newest head
    /// @param last whether the member is stopping, so that only a new timeline's first record is worth the time
    void afterRound(Optional<Found> found, boolean last) throws InterruptedException {
        failures = 0;
        Optional<Seat> seat = seatIn(found);
        boolean moved = !seat.equals(examined);
        if (moved) {
            recorded = false;
            movedAt = source.clock().instant();
        }
        if (moved || (!last && (suspicious || reads.isPending() || health.isFailing(Job.LINEAGE) || isDue()))) {
            examine(found, seat, last);
        }
        if (seat.filter(Seat::proved).isPresent()) {
            remember(() -> pruned.saw(found.orElseThrow().head().point(), neededThrough()));
        }
    }

    // A delayed upload may still extend a former timeline with entries from before this one.
    private long neededThrough() {
        if (!recorded) {
            return Long.MAX_VALUE;
        }
        return source.clock().instant().isBefore(movedAt.plus(UPLOAD_DELAY)) ? ownStart : 0;
    }

    /// Call after a round that has failed. The target may still be readable.
    void afterFailure(Optional<Found> found, boolean last) throws InterruptedException {
        if (failures < NOTED_FAILURES || failures % FAILURES_BETWEEN_NOTES == 0) {
            remember(pruned::addFollowing);
        }
        failures++;
        remember(peers::askForEarlier);
        recorded = false;
        if (!last && (reads.isPending() || isDue())) {
            examine(found, seatIn(found), false);
        }
    }

    /// Call before the log is released up to the head of another timeline, which may have left an earlier one.
    void beforeMove() {
        recorded = false;
        remember(pruned::addFollowing);
    }

    /// Exchanges proofs with the other members. Call often between the rounds.
    ///
    /// @param found as for [#afterRound]
    void betweenRounds(Optional<Found> found) {
        remember(() -> {
            if (peers.accept()) {
                recorded = false;
                ancestry.searchAgain();
            }
            peers.respond(point -> found.isPresent() && isArchived(point, found.get()), failures > 0);
        });
    }

    // A timeline that another member writes is in a shared target, where the asking member finds all of this.
    private boolean isArchived(LogPoint point, Found found) throws IOException {
        Head head = found.head();
        // This thread also uploads, so it waits for no read of the lineage. The other member asks again.
        if (failures > 0
                || lastRead.isEmpty()
                || reads.isPending()
                || head.writer() != source.member().id()
                || !head.point().isKnown()
                || point.index() > head.index()
                || log.relationTo(head.point()) != Relation.CONTAINED) {
            return false;
        }
        BackupLineage lineage = lastRead.orElseThrow();
        TimelineId own = found.timeline().id();
        Extents same = lineage.find(own)
                .map(timeline -> timeline.ancestry().shares().plus(Extents.of(new LogPrefix(own, head.index()))))
                .orElse(Extents.NONE);
        for (TimelineSummary each : lineage.timelines()) {
            if (same.at(each.id()) >= point.index() && reader.has(each, point) && isUnforked(each.id(), point)) {
                return true;
            }
        }
        return false;
    }

    // The reader may not have listed a delayed object of another log yet.
    private boolean isUnforked(TimelineId id, LogPoint from) throws IOException {
        return new Timeline(store, id.withBranch(""), source.settings().key())
                        .branchesAfter(from.index() - 1)
                        .size()
                == 1;
    }

    /// The first name from this one on to which no record of a deleted timeline applies.
    TimelineId unmentioned(TimelineId wanted) throws IOException {
        int used = 0;
        try {
            used = reads.read().lastNumber(wanted);
        } catch (IOException e) {
            // Another cluster's folder must not keep this one from its backup.
            health.failed(Job.LINEAGE, e);
        }
        TimelineId id = wanted;
        while (id.number() <= used || reader.records().exist(id)) {
            id = id.next();
        }
        return id;
    }

    private boolean isDue() {
        return ++idleRounds >= ROUNDS_BETWEEN_READS;
    }

    private Optional<Seat> seatIn(Optional<Found> found) throws InterruptedException {
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Head head = found.get().head();
        if (head.writer() == source.member().id() && log.relationTo(head.point()) == Relation.AHEAD) {
            try {
                // The status may not show the last applied entries yet.
                var _ = log.position();
            } catch (IOException e) {
                return Optional.empty();
            }
        }
        boolean proved = head.point().isKnown() && log.relationTo(head.point()) == Relation.CONTAINED;
        return Optional.of(new Seat(
                found.get().timeline().id(),
                proved,
                proved && head.writer() == source.member().id()));
    }

    private void examine(Optional<Found> found, Optional<Seat> seat, boolean last) throws InterruptedException {
        idleRounds = 0;
        if (source.isInDoubt() || source.member().history() == 0) {
            return;
        }
        if (!seat.equals(readFor)) {
            readFor = seat;
            reads.discardPending();
        }
        try {
            boolean proved = seat.filter(Seat::proved).isPresent();
            if (proved || (!last && (source.leads() || seat.isPresent()))) {
                Optional<BackupLineage> stored = last ? Optional.of(reads.read()) : reads.poll();
                if (stored.isEmpty()) {
                    return;
                }
                lastRead = stored;
                if (proved) {
                    record(seat.orElseThrow(), found.orElseThrow().head(), stored.get());
                } else if (source.leads()) {
                    compareWithoutTimeline(stored.get());
                } else if (seat.isPresent()) {
                    compareUnproved(seat.get(), stored.get());
                }
            }
            examined = seat;
            health.succeeded(Job.LINEAGE);
        } catch (IOException | RuntimeException e) {
            if (e instanceof ChangedTimeline changed) {
                reader.suspectFork(changed.folder());
            }
            if (failures == 0) {
                health.failed(Job.LINEAGE, e);
            }
        }
    }

    private void compareUnproved(Seat seat, BackupLineage stored) throws IOException {
        Optional<TimelineSummary> own = stored.find(seat.timeline);
        if (own.isPresent()) {
            // So that the proof is there when the next timeline begins.
            peers.askAbout(own.get().id(), List.of(own.get()));
            report(stored, own.get(), false);
        }
    }

    private void record(Seat seat, Head head, BackupLineage stored) throws IOException {
        Optional<TimelineSummary> before = stored.find(seat.timeline);
        if (before.isEmpty()) {
            // Its folder has forked, and the cluster is about to leave it.
            return;
        }
        TimelineSummary proved = ancestry.extend(
                before.get(),
                head.index(),
                stored,
                sharedLog(seat.writes ? Long.MAX_VALUE : before.get().start()));
        TimelineSummary own = proved.plus(stored.with(proved).flattened(proved));
        report(stored.with(own), own, seat.writes);
        if (!own.ancestry().equals(before.get().ancestry())) {
            reader.records()
                    .add(own.id(), own.ancestry().withoutDrop(), source.clock().instant());
        }
        ownStart = own.start();
        recorded = failures == 0;
    }

    // The cluster cannot begin a timeline, for example because the target refuses writes.
    private void compareWithoutTimeline(BackupLineage stored) throws IOException, InterruptedException {
        if (source.catchUp().isEmpty()) {
            return;
        }
        LogPoint end = log.position().point();
        var unnamed =
                new TimelineId(source.member().clusterId(), source.member().history(), 0);
        var blank = new TimelineSummary(
                unnamed, end.index(), end.index(), end.index(), end, Instant.MAX, 0, true, Ancestry.UNKNOWN);
        TimelineSummary own = ancestry.extend(blank, end.index(), stored, sharedLog(Long.MAX_VALUE));
        report(stored.with(own), own, false);
    }

    private SharedLog sharedLog(long limit) throws IOException {
        return new SharedLog(log, source.log().firstIndex(), pruned.read(), limit);
    }

    // Unless the member is sure, the one that uploads has a round to record what only that one can prove.
    private void report(BackupLineage lineage, TimelineSummary own, boolean sure) throws IOException {
        List<TimelineSummary> rivals = lineage.rivals(own);
        List<TimelineSummary> lacked = lineage.lackedBy(own);
        peers.askAbout(own.id(), lacked);
        boolean awaited = rivals.stream().allMatch(rival -> peers.isAwaited(own.id(), rival));
        if (rivals.isEmpty() || (!awaited && (sure || suspicious))) {
            health.found(rivals, !lacked.isEmpty());
        }
        suspicious = !rivals.isEmpty();
    }

    private interface FileWork {
        void run() throws IOException;
    }

    // Without the file, the member may later report writes that it has; that is no reason to stop the backup.
    private static void remember(FileWork work) {
        try {
            work.run();
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot keep the entries at which the backup may end: {}", Reason.of(e));
        }
    }
}
