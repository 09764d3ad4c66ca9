package io.muster.backup.restore;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineSummary;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Applies the rule of [Moment] across timelines. The dates of a timeline that began under a clock that was behind are
/// in order, but precede those of the entries that it has from its ancestors.
record EarlyStart(BackupLineage lineage, List<Inventory> timelines, Instant time) {
    /// Whether a timeline may have the time, because no ancestor crosses it in a smaller step.
    boolean admits(Inventory timeline, Consumer<String> warnings) {
        Moment own = Moment.of(timeline, time);
        TimelineSummary summary = lineage.find(timeline.id()).orElseThrow();
        List<TimelineId> ancestors = lineage.ancestors(summary);
        boolean early = Stream.concat(Stream.of(summary), ancestors.stream().flatMap(id -> lineage.find(id).stream()))
                .flatMap(each -> each.ancestry().parent().flatMap(this::dateAt).stream())
                .anyMatch(date -> date.isAfter(own.from().plus(Moment.TOLERANCE)));
        if (own.beyond() || !early) {
            return true;
        }
        warnings.accept("a clock was wrong, so the timeline " + timeline.id()
                + " has dates from before its beginning. This restore takes the smallest step across " + time
                + ". Check the result, or use --revision");
        return timelines.stream()
                .filter(each ->
                        ancestors.contains(each.id()) && !each.snapshots().isEmpty())
                .map(each -> Moment.of(each, time))
                .noneMatch(other ->
                        other.index() >= 0 && !other.beyond() && other.step().compareTo(own.step()) < 0);
    }

    // A snapshot is dated by its upload, which may follow the branch.
    private Optional<Instant> dateAt(LogPrefix end) {
        return timelines.stream()
                .filter(each -> each.id().equals(end.timeline()))
                .flatMap(each -> Stream.<BackupObject>concat(
                        each.changes().reversed().stream(),
                        each.snapshots().stream().limit(1)))
                .filter(object -> object.index() <= end.index())
                .map(BackupObject::time)
                .findFirst();
    }
}
