package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.upload.FolderChoice.Claimed;
import io.muster.backup.upload.OwnLog.Position;
import io.muster.backup.upload.OwnLog.Relation;
import io.muster.backup.upload.TimelineSearch.Found;
import io.muster.common.cluster.Feature;
import io.muster.member.Member;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Extends the timeline whose end the member's log contains from the WAL, or begins another if there is none. Each
/// round starts from the head at the target, so elections and restarts need no handover. For one thread.
final class Uploader {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final Duration MARK_TIMEOUT = Duration.ofSeconds(2);
    private static final int ROUNDS_BETWEEN_SEARCHES = 12;
    private static final int MAX_REFUSED_REPLACEMENTS = 5;

    private final BackupSource source;
    private final Member member;
    private final ObjectStore store;
    private final Upkeep upkeep;
    private final BackupHealth health;
    private final WriterTurn turn;
    private final OwnLog log;
    private final TimelineSearch search;
    private final LineageWatch lineage;
    private final FolderChoice folders;
    private Optional<Found> continued = Optional.empty();
    // Present while this member has uploaded nothing after that head.
    private Optional<Head> written = Optional.empty();
    private Optional<TimelineId> kept = Optional.empty();
    private List<LogPoint> compared = List.of();
    private long markedTerm;
    private int roundsUntilSearch;
    private int refusedReplacements;
    private boolean interrupted;

    /// What a timeline has after its head, because a writer stopped between two uploads.
    private record Surplus(List<Changes> changes, List<Full> snapshots) {
        static final Surplus NONE = new Surplus(List.of(), List.of());
    }

    Uploader(BackupSource source, ObjectStore store, Upkeep upkeep, BackupHealth health) {
        this.source = source;
        this.member = source.member();
        this.store = store;
        this.upkeep = upkeep;
        this.health = health;
        this.turn = new WriterTurn(member.id());
        this.log = new OwnLog(source);
        this.search = new TimelineSearch(source, store, log);
        this.lineage = new LineageWatch(source, store, health);
        this.folders = new FolderChoice(search, lineage);
    }

    /// Reads the head, and uploads the new entries if it is this member's turn.
    ///
    /// @param last whether the member is stopping, so that nothing may wait or begin
    /// @return false to be called again soon
    boolean round(boolean last) throws IOException, InterruptedException {
        if (member.history() == 0) {
            return false;
        }
        // Another member may have begun a timeline while this one failed.
        boolean searchAll = interrupted;
        interrupted = true;
        boolean done;
        try {
            continued = find(searchAll, last);
            done = continueFrom(continued, last);
        } catch (IOException e) {
            lineage.afterFailure(continued, last);
            throw e;
        }
        lineage.afterRound(continued, last);
        interrupted = !done;
        return done;
    }

    /// Call often between the rounds.
    void idle() {
        lineage.betweenRounds(continued);
    }

    // While this timeline is in use, the others are rarely read: a member that stepped in may have begun a later one.
    private Optional<Found> find(boolean searchAll, boolean last) throws IOException, InterruptedException {
        Optional<TimelineId> known =
                continued.map(found -> found.timeline().id()).filter(search.first()::sharesHistoryWith);
        if (!searchAll && known.isPresent() && roundsUntilSearch-- > 0) {
            Optional<Found> found = search.read(known.get());
            Optional<Head> head = found.map(Found::head);
            if ((source.leads() ? turn.isOwn(head) : turn.isAdvancedByOther(head))
                    && log.relationTo(head.orElseThrow().point()) == Relation.CONTAINED) {
                return found;
            }
        }
        roundsUntilSearch = ROUNDS_BETWEEN_SEARCHES;
        return search.run(!last);
    }

    private boolean continueFrom(Optional<Found> found, boolean last) throws IOException, InterruptedException {
        Optional<Head> stored = found.map(Found::head);
        if (found.isPresent()) {
            Head head = found.get().head();
            health.saw(head);
            if (log.relationTo(head.point()) == Relation.CONTAINED) {
                keepFrom(found.get().timeline(), head);
            }
            found.get().timeline().requireKeyOf(head);
        }
        if (!turn.take(stored, member.status().leaderId()) || source.isInDoubt()) {
            upkeep.relieve();
            if (found.isPresent() && !hasOwnKey(found.get())) {
                throw new IOException(
                        "member " + Long.toHexString(found.get().head().writer())
                                + " uploads without encryption, because it has no --backup-key-file");
            }
            return true;
        }
        // Whatever the cluster had uploaded before the catch-up is in the member's log after it.
        Surplus surplus = found.isEmpty() || stored.equals(written) ? Surplus.NONE : surplus(found.get());
        Optional<Instant> confirmed = last ? Optional.empty() : source.catchUp();
        Position own = log.position();
        Optional<String> obstacle = found.isPresent()
                ? obstacle(found.get(), surplus, own)
                : Optional.of("there is none whose end the cluster's log contains");
        if (obstacle.isEmpty()) {
            extend(found.orElseThrow(), surplus, own, confirmed);
        } else if (confirmed.isPresent() && (source.leads() || turn.isAbandoned())) {
            return begin(confirmed.get(), obstacle.get());
        }
        return confirmed.isPresent();
    }

    private static boolean hasOwnKey(Found found) {
        return found.head().keyId().equals(found.timeline().keyId());
    }

    private static Surplus surplus(Found found) throws IOException {
        long index = found.head().index();
        // In this order, because the changes up to a snapshot are uploaded before it.
        List<Full> snapshots = found.timeline().snapshotsAfter(index);
        return new Surplus(found.timeline().changesAfter(index), snapshots);
    }

    private Optional<String> obstacle(Found found, Surplus surplus, Position own) throws IOException {
        Head head = found.head();
        if (!hasOwnKey(found)) {
            return Optional.of("the last one is not encrypted");
        }
        Relation relation = relationTo(head.point());
        if (relation == Relation.PRUNED || (own.point().index() > head.index() && log.isDamaged())) {
            return Optional.of("the log no longer has the changes after " + head.time());
        }
        // Members that are started from copies of their disks keep the history ID, but reuse indexes.
        if (relation != Relation.CONTAINED || !contains(found, surplus)) {
            return Optional.of("the cluster has gone back to an earlier state");
        }
        return isShared(found)
                ? Optional.of("a cluster from a copy of the same disks has also written to "
                        + found.timeline().id())
                : Optional.empty();
    }

    private boolean contains(Found found, Surplus surplus) throws IOException {
        long end = found.head().index();
        for (Changes changes : surplus.changes) {
            Optional<LogPoint> point = changes.point().isKnown()
                    ? Optional.of(changes.point())
                    : found.timeline().pointIn(changes, changes.index());
            if (point.isEmpty() || relationTo(point.get()) != Relation.CONTAINED) {
                return false;
            }
            end = changes.index();
        }
        for (Full snapshot : surplus.snapshots) {
            // Nothing shows to which log a snapshot of format 1 belongs if it is ahead of the changes.
            if (snapshot.point().isKnown()
                    ? relationTo(snapshot.point()) != Relation.CONTAINED
                    : snapshot.index() > end) {
                return false;
            }
        }
        return true;
    }

    private boolean isShared(Found found) throws IOException {
        for (LogPoint point : found.recent()) {
            if (!compared.contains(point) && relationTo(point) == Relation.DIFFERENT) {
                return true;
            }
        }
        compared = found.recent();
        return upkeep.hasFoundFork(found.timeline());
    }

    private Relation relationTo(LogPoint point) throws IOException {
        Relation relation = log.relationTo(point);
        if (relation == Relation.UNREADABLE) {
            throw new IOException("cannot read the entry " + point.index() + " of the member's log");
        }
        return relation;
    }

    private boolean begin(Instant time, String reason) throws IOException, InterruptedException {
        for (TimelineId id : TimelineId.in(store)) {
            search.open(id).requireKey();
        }
        upkeep.cancel();
        mark();
        Position own = log.position();
        if (!own.point().isKnown()) {
            throw new IOException("the cluster does not accept the empty write with which a timeline begins");
        }
        Head current = new Head(
                member.id(),
                own.point().index(),
                own.point().fingerprint(),
                time,
                own.check().revision(),
                false,
                false,
                search.open(search.first()).keyId(),
                log.lastWrite(own.point().index(), source.clock().instant()),
                0);
        Optional<Claimed> claimed = folders.claim(current);
        if (claimed.isEmpty()) {
            return false;
        }
        Timeline timeline = claimed.get().timeline();
        Head head = stamped(claimed.get().head(), false, appendsOnly());
        log.forgetFailures();
        timeline.begin(head);
        noteWritten(timeline, head);
        markedTerm = 0;
        roundsUntilSearch = 1;
        LOG.info(
                "beginning the backup timeline {} at {}, because {}",
                timeline.id(),
                source.settings().url(),
                reason);
        upkeep.startIfDue(timeline, head);
        // The head of an earlier attempt lacks the entries since then.
        return head.time().equals(current.time());
    }

    // No other fork has a new entry, so none takes the timeline for its own. Failing attempts share one entry.
    private void mark() throws InterruptedException {
        long term = member.status().term();
        if (markedTerm != term) {
            var accepted = source.log().writeEmptyEntry();
            if (source.await(accepted, MARK_TIMEOUT) && accepted.join()) {
                markedTerm = term;
            }
        }
    }

    private void extend(Found found, Surplus surplus, Position own, Optional<Instant> confirmed) throws IOException {
        Timeline timeline = found.timeline();
        Head head = found.head();
        written = Optional.empty();
        if (!head.isAppendOnly() && appendsOnly()) {
            head = upgrade(timeline, head);
        }
        if (confirmed.isPresent()) {
            upkeep.startIfDue(timeline, head);
        }
        head = skip(head, surplus.changes);
        if (head.index() >= own.point().index() && confirmed.isPresent()) {
            var _ = write(
                    timeline,
                    head.movedTo(head.point(), confirmed.get(), own.check().revision(), head.lastWrite()));
        }
        while (head.index() < own.point().index()) {
            written = Optional.empty();
            head = new ChangeUpload(timeline, log).next(head, own);
            Instant time = head.index() == own.point().index() ? confirmed.orElse(head.time()) : head.time();
            head = write(timeline, head.movedTo(head.point(), time, head.revision(), head.lastWrite()));
        }
    }

    // Without this, each round would upload them again while the target refuses the head.
    private Head skip(Head head, List<Changes> uploaded) throws IOException {
        long end = head.index();
        Instant time = head.time();
        for (Changes next : uploaded) {
            if (next.first() <= end + 1 && next.index() > end) {
                end = next.index();
                time = next.time();
            }
        }
        return end == head.index()
                ? head
                : head.movedTo(log.pointAt(end), time, head.revision(), log.lastWrite(end, time, head));
    }

    private Head upgrade(Timeline timeline, Head old) throws IOException {
        LogPoint point = old.index() >= source.log().firstIndex() ? log.pointAt(old.index()) : old.point();
        Head known = old.movedTo(point, old.time(), old.revision(), log.lastWrite(old.index(), old.time(), old));
        Head head = stamped(known, old.restorable(), true);
        timeline.upgrade(head);
        LOG.info("continuing the backup timeline {} in format 2", timeline.id());
        return head;
    }

    private Head write(Timeline timeline, Head content) throws IOException {
        Head head = stamped(content, upkeep.isRestorable(timeline, content), content.isAppendOnly());
        try {
            timeline.put(head);
        } catch (IOException e) {
            boolean refused = !head.isAppendOnly()
                    && timeline.heads().acceptsNewObjects(source.clock().millis() ^ member.id());
            refusedReplacements = refused ? refusedReplacements + 1 : 0;
            throw e;
        }
        refusedReplacements = 0;
        noteWritten(timeline, head);
        return head;
    }

    // The sequence rises even if the clock does not, and otherwise tells when the head was written.
    private Head stamped(Head content, boolean restorable, boolean appendOnly) {
        return new Head(
                member.id(),
                content.index(),
                content.fingerprint(),
                content.time(),
                content.revision(),
                restorable,
                member.cluster().restoredIndex() != 0,
                content.keyId(),
                content.lastWrite(),
                appendOnly ? Math.max(content.sequence() + 1, source.clock().millis()) : 0);
    }

    private void noteWritten(Timeline timeline, Head head) {
        written = Optional.of(head);
        continued = Optional.of(new Found(timeline, head, List.of()));
        health.saw(head);
        keepFrom(timeline, head);
    }

    private void keepFrom(Timeline timeline, Head head) {
        // After a forced start, the first timeline follows one of another history.
        boolean follows = timeline.id().number() > 1 || member.cluster().restoredIndex() != 0;
        if (follows && !kept.equals(Optional.of(timeline.id()))) {
            lineage.beforeMove();
        }
        kept = Optional.of(timeline.id());
        upkeep.saw(timeline, head);
        folders.saw(head);
        source.log().keepFrom(head.index());
    }

    // Members of 0.3.0 need format 1, but they cannot use a target that keeps the first head either.
    private boolean appendsOnly() {
        return Feature.APPEND_ONLY_BACKUP.isIn(member.cluster().version())
                || refusedReplacements >= MAX_REFUSED_REPLACEMENTS;
    }
}
