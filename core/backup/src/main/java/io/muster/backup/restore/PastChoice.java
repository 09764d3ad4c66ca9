package io.muster.backup.restore;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.LineageText;
import io.muster.backup.lineage.TimelineSummary;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Selects the timeline for a time or a revision: the one that was the default then, if no other gives it another
/// meaning.
///
/// @param begun the timelines with a snapshot that is not after the point
record PastChoice(BackupLineage lineage, List<Inventory> begun, RestorePoint point) {
    Inventory make() throws IOException {
        List<Inventory> having = begun.stream().filter(this::reaches).toList();
        List<Inventory> kept =
                having.stream().filter(each -> !summary(each).isDropped()).toList();
        // If none has the point, the restore says how far the best one goes.
        List<Inventory> candidates = having.isEmpty() ? begun : kept.isEmpty() ? having : kept;
        TimelineSummary chosen = lineage.choose(
                        candidates.stream()
                                .map(this::summary)
                                .filter(this::coversItsAncestors)
                                .toList(),
                        begun.stream().map(this::summary).toList())
                .orElseThrow(() -> refusal(
                        having.size() > 1
                                ? " is in several timelines"
                                : " is in no timeline that has all earlier writes"));
        if (!kept.stream().allMatch(other -> agrees(other, chosen))) {
            throw refusal(" is in several timelines");
        }
        return begun.stream()
                .filter(each -> each.id().equals(chosen.id()))
                .findFirst()
                .orElseThrow();
    }

    private boolean reaches(Inventory timeline) {
        return switch (point) {
            case RestorePoint.Newest _ -> false;
            case RestorePoint.AtTime(Instant time) -> !Moment.of(timeline, time).beyond();
            case RestorePoint.AtRevision(long revision) ->
                timeline.periods().getLast().lastRevision() >= revision;
        };
    }

    // They began earlier, even if their snapshots of that time have expired.
    private boolean coversItsAncestors(TimelineSummary timeline) {
        List<TimelineId> ancestors = lineage.ancestors(timeline);
        return lineage.lackedBy(timeline).stream().noneMatch(each -> ancestors.contains(each.id()));
    }

    private boolean agrees(Inventory other, TimelineSummary chosen) {
        if (other.id().equals(chosen.id())) {
            return true;
        }
        boolean contained = lineage.contains(chosen, summary(other));
        // An ancestor with later writes has the same time only if a clock was wrong.
        return point instanceof RestorePoint.AtTime(Instant time)
                ? isFinalAt(other, time)
                        || (contained && !lineage.ancestors(chosen).contains(other.id()))
                : contained;
    }

    private boolean isFinalAt(Inventory timeline, Instant time) {
        long lastWrite = summary(timeline).lastWrite();
        return Stream.<BackupObject>concat(timeline.snapshots().stream(), timeline.changes().stream())
                .filter(each -> each.index() >= lastWrite)
                .min(Comparator.comparingLong(BackupObject::index))
                .filter(each -> !each.time().isAfter(time))
                .isPresent();
    }

    private TimelineSummary summary(Inventory timeline) {
        return lineage.find(timeline.id()).orElseThrow();
    }

    private IOException refusal(String problem) {
        return new IOException(new LineageText(lineage).choice(point + problem));
    }
}
