package io.muster.backup.upload;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.Branch;
import io.muster.backup.format.ClientWrite;
import io.muster.backup.format.DamagedObject;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.upload.OwnLog.Relation;
import io.muster.consensus.Operation;
import io.muster.offline.SnapshotStamp;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Proves how far a timeline has the same entries as the member's log, whatever its history.
///
/// @param pruned see [PrunedPoints#read]
/// @param limit the last entry of the log that may serve as a proof. A follower from another fork may have entries of
///     both until its divergence is found, so its log counts only for what came before its timeline.
record SharedLog(OwnLog log, long firstIndex, Map<Long, Long> pruned, long limit) {
    /// Whether the member has all client writes of a timeline, as far as that can be told without a request.
    boolean hasTipOf(TimelineSummary timeline) {
        return has(timeline.tip());
    }

    /// The index of the last entry that is known to be in both; 0 if there is none.
    long search(Timeline timeline) throws IOException {
        // No earlier entry can be compared.
        Branch branch = branchOf(timeline, pruned.keySet().stream().reduce(firstIndex, Math::min) - 1);
        List<Changes> changes = branch.changes();
        long shared = Stream.of(
                        Stream.of(branch.end(), branch.lastWrite().point()),
                        branch.snapshots().stream().map(BackupObject::point),
                        changes.stream().limit(1).map(first -> new LogPoint(first.first() - 1, first.previous())),
                        changes.stream().map(BackupObject::point).filter(point -> point.index() < firstIndex))
                .flatMap(points -> points)
                .filter(this::has)
                .mapToLong(LogPoint::index)
                .max()
                .orElse(0);
        // The objects that the log can be compared with. Those that it has come first.
        List<Changes> comparable = changes.stream()
                .filter(each -> each.index() > shared && (each.index() >= firstIndex || isAmongPruned(each)))
                .toList();
        long found = shared;
        for (int low = 0, high = comparable.size() - 1; low <= high; ) {
            int middle = (low + high) >>> 1;
            long last = lastShared(timeline, comparable.get(middle));
            found = Math.max(found, last);
            if (last > 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    /// The entry of a timeline after which a snapshot file was saved.
    static OptionalLong indexOf(SnapshotStamp stamp, Timeline timeline) throws IOException {
        long before = timeline.snapshots().stream()
                .takeWhile(each -> each.time().isBefore(stamp.time()))
                .mapToLong(BackupObject::index)
                .max()
                .orElse(0);
        Optional<Changes> object = branchOf(timeline, before - 1).changes().stream()
                .filter(each -> !each.time().isBefore(stamp.time()))
                .findFirst();
        List<Operation> entries = object.isPresent() ? entries(timeline, object.get()) : List.of();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i) instanceof Operation.Batch batch && batch.time().equals(stamp.time())) {
                return OptionalLong.of(object.orElseThrow().first() + i);
            }
        }
        return OptionalLong.empty();
    }

    /// Whether a client has written v3 data up to an index, in changes that the head does not describe yet.
    static boolean hasV3WriteAfterHead(Timeline timeline, long index) throws IOException {
        Branch branch = branchOf(timeline, timeline.soundHead().map(Head::index).orElse(-1L));
        long described = branch.head().map(Head::index).orElse(0L);
        for (Changes object : branch.changes()) {
            if (object.index() > described
                    && object.first() <= index
                    && entries(timeline, object).stream()
                            .limit(index - object.first() + 1)
                            .anyMatch(ClientWrite::isV3In)) {
                return true;
            }
        }
        return false;
    }

    private long lastShared(Timeline timeline, Changes object) throws IOException {
        if (has(object.point())) {
            return object.index();
        }
        List<Operation> entries = entries(timeline, object);
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (has(LogPoint.of(object.first() + i, entries.get(i)))) {
                return object.first() + i;
            }
        }
        return 0;
    }

    private boolean isAmongPruned(Changes object) {
        return LongStream.rangeClosed(object.first(), object.index()).anyMatch(pruned::containsKey);
    }

    private boolean has(LogPoint point) {
        if (!point.isKnown()) {
            return false;
        }
        return point.index() < firstIndex
                ? pruned.getOrDefault(point.index(), 0L) == point.fingerprint()
                : point.index() <= limit && log.relationTo(point) == Relation.CONTAINED;
    }

    // The branches of a fork have their names only in a listing of all objects.
    private static Branch branchOf(Timeline timeline, long after) throws IOException {
        return new Timeline(timeline.store(), timeline.id().withBranch(""), timeline.key())
                .branchesAfter(timeline.id().branch().isEmpty() ? after : -1).stream()
                        .filter(each -> each.id().equals(timeline.id()))
                        .findFirst()
                        .orElseThrow(() -> new ChangedTimeline(timeline.id()));
    }

    // None if they cannot be read, because of damage or another key.
    private static List<Operation> entries(Timeline timeline, Changes object) throws IOException {
        if (object.encrypted() && timeline.key().isEmpty()) {
            return List.of();
        }
        try {
            return new Timeline(timeline.store(), timeline.id(), timeline.key().filter(_ -> object.encrypted()))
                    .read(object)
                    .entries();
        } catch (DamagedObject e) {
            return List.of();
        }
    }
}
