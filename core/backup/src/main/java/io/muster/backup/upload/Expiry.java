package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.TimelineSummary;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Deletes what no state within the retention period needs. Other clusters and histories are left alone, and so is
/// a timeline with writes that this cluster lacks.
record Expiry(Timeline timeline, Duration retention, Instant now) {
    /// Takes the timeline's snapshots, oldest first; none unless its newest state is restorable.
    void run(List<Full> snapshots) throws IOException {
        Instant cutoff = now.minus(retention);
        // The last of these is the base of the oldest state to keep.
        List<Full> old = snapshots.stream()
                .filter(each -> !retention.isZero() && each.time().isBefore(cutoff))
                .toList();
        List<TimelineId> own = TimelineId.in(timeline.store()).stream()
                .filter(timeline.id()::sharesHistoryWith)
                .toList();
        if (!old.isEmpty()) {
            // Snapshots first, so that an interruption leaves no gap.
            for (Full snapshot : snapshots.subList(0, snapshots.indexOf(old.getLast()))) {
                timeline.delete(snapshot);
            }
            timeline.deleteChangesBefore(old.getLast().index() + 1);
        }
        if (!snapshots.isEmpty() && !retention.isZero()) {
            deleteOthers(own, cutoff);
        }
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

    private void deleteOthers(List<TimelineId> ofHistory, Instant cutoff) throws IOException {
        List<Timeline> old = new ArrayList<>();
        for (TimelineId id : ofHistory) {
            Timeline other = new Timeline(timeline.store(), id, timeline.key());
            if (!id.equals(timeline.id())
                    && !other.isUnused()
                    && other.soundHead()
                            .map(head -> head.time().isBefore(cutoff))
                            .orElse(true)) {
                old.add(other);
            }
        }
        if (old.isEmpty()) {
            return;
        }
        LineageReader reader = new LineageReader(timeline.store(), timeline.key());
        BackupLineage lineage = reader.read();
        // A cluster that was itself given up must not be the only one left with some writes.
        Optional<TimelineSummary> own = lineage.find(timeline.id()).filter(found -> !found.isDropped());
        if (own.isEmpty()) {
            return;
        }
        List<TimelineSummary> lacked = lineage.lackedBy(own.get());
        Map<TimelineId, Boolean> expired = lineage.timelines().stream()
                .collect(Collectors.toMap(
                        each -> each.id().withBranch(""),
                        each -> !lacked.contains(each) && each.time().isBefore(cutoff),
                        Boolean::logicalAnd));
        old.removeIf(other -> !expired.getOrDefault(other.id(), false));
        Ancestry flattened = lineage.flattened(own.get());
        if (!old.isEmpty() && !flattened.equals(own.get().ancestry())) {
            reader.records().add(timeline.id(), flattened.withoutDrop(), now);
        }
        for (Timeline other : old) {
            other.deleteAll();
            // Last, or an interruption would bring dropped writes back.
            reader.records().deleteAll(other.id());
        }
    }
}
