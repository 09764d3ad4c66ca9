package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Deletes what no state within the retention period needs. Other clusters and histories are left alone.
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
        for (TimelineId id : snapshots.isEmpty() || retention.isZero() ? List.<TimelineId>of() : own) {
            Timeline earlier = new Timeline(timeline.store(), id, timeline.key());
            if (id.number() < timeline.id().number()
                    && earlier.soundHead()
                            .map(head -> head.time().isBefore(cutoff))
                            .orElse(!old.isEmpty())) {
                earlier.deleteAll();
            }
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
}
