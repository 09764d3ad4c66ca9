package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPart;
import io.muster.backup.format.StateCheck;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.consensus.Operation;
import io.muster.member.Member;
import io.muster.member.replica.AppliedState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Extends the newest timeline of the member's history from the WAL, or begins another if the two do not connect. Each
/// round starts from the head at the target, so elections and restarts need no handover. For one thread.
final class Uploader {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final int OBJECT_BYTES = 2 << 20;
    // An applied entry may not be flushed yet. One that stays unreadable is damaged.
    private static final int MAX_FAILED_READS = 30;

    private final BackupSource source;
    private final Member member;
    private final ObjectStore store;
    private final Upkeep upkeep;
    private final BackupHealth health;
    private final WriterTurn turn;
    private Timeline timeline;
    private int failedReads;
    private boolean interrupted;

    /// The member's last applied batch.
    private record Position(long index, long fingerprint, StateCheck check) {}

    Uploader(BackupSource source, ObjectStore store, Upkeep upkeep, BackupHealth health) {
        this.source = source;
        this.member = source.member();
        this.store = store;
        this.upkeep = upkeep;
        this.health = health;
        this.turn = new WriterTurn(member.id());
        this.timeline = open(new TimelineId(0, 0, 0));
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
        boolean search = interrupted;
        interrupted = true;
        boolean done = continueFrom(findHead(search), last);
        interrupted = !done;
        return done;
    }

    private boolean continueFrom(Optional<Head> stored, boolean last) throws IOException, InterruptedException {
        if (stored.isPresent()) {
            health.saw(stored.get());
            source.log().keepFrom(stored.get().index());
            timeline.requireKeyOf(stored.get());
        }
        if (!turn.take(stored, member.status().leaderId()) || source.isInDoubt()) {
            upkeep.relieve();
            if (stored.isPresent() && !stored.get().keyId().equals(timeline.keyId())) {
                throw new IOException("member " + Long.toHexString(stored.get().writer())
                        + " uploads without encryption, because it has no --backup-key-file");
            }
            return true;
        }
        Optional<Instant> confirmed = last ? Optional.empty() : source.catchUp();
        Position own = position();
        Optional<String> obstacle =
                stored.isPresent() ? obstacle(stored.get(), own) : Optional.of("there is none to continue");
        if (obstacle.isEmpty()) {
            Head head = stored.orElseThrow();
            if (confirmed.isPresent()) {
                upkeep.startIfDue(timeline, head);
            }
            extend(head, own, confirmed);
        } else if (confirmed.isPresent() && (source.leads() || turn.isAbandoned())) {
            begin(own, confirmed.get(), obstacle.get());
        }
        return confirmed.isPresent();
    }

    // A listing costs ten times as much as a read, so it is skipped while the timeline is evidently in use.
    private Optional<Head> findHead(boolean search) throws IOException {
        TimelineId first = new TimelineId(member.clusterId(), member.history(), 1);
        if (!search && timeline.id().sharesHistoryWith(first)) {
            Optional<Head> head = timeline.soundHead();
            if (source.leads() ? turn.isOwn(head) : turn.isAdvancedByOther(head)) {
                return head;
            }
        }
        timeline = open(TimelineId.in(store).reversed().stream()
                .filter(first::sharesHistoryWith)
                .findFirst()
                .orElse(first));
        return timeline.soundHead();
    }

    private Position position() throws IOException, InterruptedException {
        try (AppliedState state = source.log().state()) {
            return new Position(state.index(), state.fingerprint(), StateCheck.of(state));
        }
    }

    private Optional<String> obstacle(Head head, Position own) throws IOException {
        if (!head.keyId().equals(timeline.keyId())) {
            return Optional.of("the last one is not encrypted");
        }
        if (own.index() > head.index()
                && (source.log().firstIndex() > head.index() + 1 || failedReads >= MAX_FAILED_READS)) {
            return Optional.of("the log no longer has the changes after " + head.time());
        }
        // Members that are started from copies of their disks keep the history ID, but reuse indexes.
        return Math.max(own.index(), member.status().index()) < head.index() || contradicts(head, own)
                ? Optional.of("the cluster has gone back to an earlier state")
                : Optional.empty();
    }

    private boolean contradicts(Head head, Position own) throws IOException {
        if (head.fingerprint() == 0) {
            return false;
        }
        if (own.index() < head.index()) {
            return true;
        }
        return head.index() >= source.log().firstIndex()
                && fingerprint(read(head.index(), head.index()).getFirst()) != head.fingerprint();
    }

    private void begin(Position own, Instant time, String reason) throws IOException {
        List<TimelineId> existing = TimelineId.in(store);
        for (TimelineId id : existing) {
            open(id).requireKey();
        }
        upkeep.cancel();
        // A folder without objects is reused, so that failing attempts leave only one.
        if (!timeline.snapshots().isEmpty() || !timeline.changesAfter(0).isEmpty()) {
            timeline = open(timeline.id().next());
        }
        failedReads = 0;
        Head head = write(own.index(), own.fingerprint(), time, own.check().revision(), false);
        LOG.info(
                "beginning the backup timeline {} at {}, because {}",
                timeline.id(),
                source.settings().url(),
                reason);
        upkeep.startIfDue(timeline, head);
        if (!existing.stream().allMatch(timeline.id()::sharesHistoryWith)) {
            LOG.warn(
                    "{} also has backups of another cluster or history; they are kept apart, and never expire",
                    source.settings().url());
        }
    }

    private void extend(Head from, Position own, Optional<Instant> confirmed) throws IOException {
        if (from.index() >= own.index() && confirmed.isPresent()) {
            var _ = write(
                    from.index(),
                    from.fingerprint(),
                    confirmed.get(),
                    own.check().revision(),
                    upkeep.isRestorable(timeline, from));
        }
        for (Head head = from; head.index() < own.index(); ) {
            List<Operation> entries = read(head.index() + 1, own.index());
            failedReads = 0;
            long index = head.index() + entries.size();
            boolean complete = index == own.index();
            LogPart part = new LogPart(entries, complete ? Optional.of(own.check()) : Optional.empty());
            Instant time = part.time().orElse(head.time());
            timeline.put(
                    new Changes(index, time, head.index() + 1, timeline.key().isPresent(), 0), part);
            head = write(
                    index,
                    fingerprint(entries.getLast()),
                    complete ? confirmed.orElse(time) : time,
                    complete ? own.check().revision() : head.revision(),
                    upkeep.isRestorable(timeline, head));
        }
    }

    private Head write(long index, long fingerprint, Instant time, long revision, boolean restorable)
            throws IOException {
        Head head = new Head(
                member.id(),
                index,
                fingerprint,
                time,
                revision,
                restorable,
                member.cluster().restoredIndex() != 0,
                timeline.keyId());
        timeline.put(head);
        health.saw(head);
        source.log().keepFrom(index);
        return head;
    }

    private List<Operation> read(long from, long through) throws IOException {
        try {
            return source.log().read(from, through, OBJECT_BYTES).stream()
                    .map(entry -> Operation.decode(entry.payload()))
                    .toList();
        } catch (IOException e) {
            failedReads++;
            throw e;
        }
    }

    private Timeline open(TimelineId id) {
        return new Timeline(store, id, source.settings().key());
    }

    private static long fingerprint(Operation entry) {
        return entry instanceof Operation.Batch batch ? batch.fingerprint() : 0;
    }
}
