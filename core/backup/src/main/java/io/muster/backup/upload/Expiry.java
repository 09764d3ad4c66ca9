package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.TimelineSummary;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Deletes what no state within the retention period needs. Other clusters and histories are left alone, and so is
/// a timeline with writes that this cluster lacks.
record Expiry(Timeline timeline, ExpiryHorizon horizon, Instant now, long nanos) {
    /// @param snapshots the timeline's, oldest first; none unless its newest state is restorable
    /// @param base see [ExpiryHorizon#base]
    void run(List<Full> snapshots, Optional<Full> base) throws IOException {
        List<TimelineId> own = TimelineId.in(timeline.store()).stream()
                .filter(timeline.id()::sharesHistoryWith)
                .toList();
        if (base.isPresent() && !snapshots.isEmpty()) {
            // Snapshots first, so that an interruption leaves no gap.
            for (Full snapshot : snapshots.subList(0, snapshots.indexOf(base.get()))) {
                timeline.delete(snapshot);
            }
            timeline.deleteChangesBefore(base.get().index() + 1);
        }
        deleteOthers(horizon.released(snapshots.isEmpty() ? List.of() : expired(own), nanos));
        for (TimelineId id : own) {
            timeline.store()
                    .discardUnfinished(
                            id + "/",
                            now,
                            snapshots.isEmpty()
                                    ? Instant.MIN
                                    : snapshots.getLast().time());
        }
    }

    // The last head alone may have been dated by a wrong clock.
    private List<TimelineId> expired(List<TimelineId> ofHistory) throws IOException {
        List<TimelineId> old = new ArrayList<>();
        for (TimelineId id : ofHistory) {
            Timeline other = open(id);
            if (!id.equals(timeline.id())
                    && !other.isUnused()
                    && other.soundHead()
                            .map(head -> horizon.isOld(head.time(), now))
                            .orElse(true)
                    && other.snapshots().stream().noneMatch(each -> horizon.isRetained(each.time(), now))) {
                old.add(id);
            }
        }
        return old;
    }

    private void deleteOthers(List<TimelineId> old) throws IOException {
        LineageReader reader = new LineageReader(timeline.store(), timeline.key());
        // Only a listing of all objects shows an old fork, but a timeline that stays must not cause one in each run.
        if (old.isEmpty() || covered(reader.read(), old).isEmpty()) {
            return;
        }
        BackupLineage lineage = reader.list(LineageReader.Depth.ALL, "").lineage();
        List<TimelineId> needless = covered(lineage, old);
        if (needless.isEmpty()) {
            return;
        }
        TimelineSummary own = lineage.find(timeline.id()).orElseThrow();
        Ancestry flattened = lineage.flattened(own);
        if (!flattened.equals(own.ancestry())) {
            reader.records().add(timeline.id(), flattened.withoutDrop(), now);
        }
        for (TimelineId id : needless) {
            open(id).deleteAll();
            // Last, or an interruption would bring dropped writes back.
            reader.records().deleteAll(id);
        }
    }

    private List<TimelineId> covered(BackupLineage lineage, List<TimelineId> old) {
        // A cluster that was itself given up must not be the only one left with some writes.
        Optional<TimelineSummary> own = lineage.find(timeline.id()).filter(found -> !found.isDropped());
        if (own.isEmpty()) {
            return List.of();
        }
        List<TimelineSummary> lacked = lineage.lackedBy(own.get());
        Map<TimelineId, Boolean> expired = lineage.timelines().stream()
                .collect(Collectors.toMap(
                        each -> each.id().withBranch(""),
                        each -> !lacked.contains(each) && horizon.isOld(each.time(), now),
                        Boolean::logicalAnd));
        return old.stream().filter(id -> expired.getOrDefault(id, false)).toList();
    }

    private Timeline open(TimelineId id) {
        return new Timeline(timeline.store(), id, timeline.key());
    }
}
