package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Head;
import io.muster.backup.format.HeadFolder.Latest;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.upload.OwnLog.Relation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Finds the timeline whose end the member's log contains. Clusters from copies of the same disks share a history,
/// so that need not be the one with the highest number.
record TimelineSearch(BackupSource source, ObjectStore store, OwnLog log) {
    /// A timeline that is, or may be, that of the member's log.
    ///
    /// @param recent see [Latest#recent]
    record Found(Timeline timeline, Head head, List<LogPoint> recent) {}

    /// The history's timelines, by ascending number.
    List<TimelineId> timelines() throws IOException {
        return TimelineId.in(store).stream().filter(first()::sharesHistoryWith).toList();
    }

    TimelineId first() {
        return new TimelineId(source.member().clusterId(), source.member().history(), 1);
    }

    Timeline open(TimelineId id) {
        return new Timeline(store, id, source.settings().key());
    }

    /// Empty if the timeline's head is missing or damaged.
    Optional<Found> read(TimelineId id) throws IOException {
        Timeline timeline = open(id);
        Latest latest = timeline.heads().latest();
        return latest.head().map(head -> new Found(timeline, head, latest.recent()));
    }

    /// Empty if all timelines are from other logs.
    ///
    /// @param mayWait whether to ask the leader if a timeline is ahead of this member
    Optional<Found> run(boolean mayWait) throws IOException, InterruptedException {
        Optional<Found> unproved = Optional.empty();
        long succeededThrough = -1;
        for (TimelineId id : timelines().reversed()) {
            Optional<Found> found = read(id);
            if (found.isPresent() && found.get().head.index() > succeededThrough) {
                Head head = found.get().head;
                boolean caughtUp = log.relationTo(head.point()) == Relation.AHEAD && mayWait && catchUp();
                Relation relation = log.relationTo(head.point());
                if (relation == Relation.CONTAINED
                        || relation == Relation.UNREADABLE
                        || (relation == Relation.AHEAD && !caughtUp)) {
                    return found;
                }
                if (relation == Relation.PRUNED && unproved.isEmpty()) {
                    unproved = found;
                }
            }
            // Without the key, a member must not fall back to a timeline from before the encryption.
            open(id).requireKey();
            // Nor may it revive one that this timeline has succeeded with entries of the same log.
            for (Full snapshot : open(id).snapshots()) {
                if (snapshot.point().isKnown() && log.relationTo(snapshot.point()) == Relation.CONTAINED) {
                    succeededThrough = Math.max(succeededThrough, snapshot.index());
                }
            }
        }
        return unproved;
    }

    private boolean catchUp() throws IOException, InterruptedException {
        if (source.catchUp().isEmpty()) {
            return false;
        }
        // The status may not show the last applied entries yet.
        var _ = log.position();
        return true;
    }
}
