package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Describes timelines for an operator who must choose between them.
public record LineageText(BackupLineage lineage) {
    /// Why a restore without options is refused, and what to do.
    public String undecided() {
        Optional<TimelineSummary> chosen = lineage.chosen();
        if (chosen.isEmpty()) {
            return choice("no timeline is known to have the writes of all others");
        }
        String problem = withoutSnapshot(chosen.get().id());
        return lineage.timelines().size() == 1 ? problem : choice(problem);
    }

    public static String withoutSnapshot(TimelineId timeline) {
        return "the timeline " + timeline + " has no full snapshot: it is missing, or its upload has not finished";
    }

    /// A problem, followed by all timelines and the commands to choose one.
    public String choice(String problem) {
        return problem + "; choose one with --timeline:"
                + lineage.timelines().stream()
                        .map(each -> "\n  " + each.id() + ": " + extent(each) + "; " + relations(each))
                        .collect(Collectors.joining())
                + "\nWith undelete or verify, --timeline drops nothing. A cluster from \"etcdctl backup restore --timeline NAME\" drops the writes of the others."
                + " To make one the default, run \"etcdctl backup drop --backup-url URL --timeline NAME,...\" with those that it lacks"
                + (hasSeveralRoots()
                        ? ". Without a known parent, as in backups of 0.3.0, a timeline may have writes that it is said to lack"
                        : "");
    }

    private boolean hasSeveralRoots() {
        return lineage.timelines().stream()
                        .filter(each -> each.ancestry().parent().isEmpty())
                        .count()
                > 1;
    }

    /// Where a timeline ends.
    public static String extent(TimelineSummary timeline) {
        return "ends at " + timeline.time().truncatedTo(ChronoUnit.SECONDS)
                + (timeline.revision() == 0 ? "" : " with revision " + timeline.revision())
                + (timeline.hasSnapshot() ? "" : ", without a snapshot");
    }

    public static String names(List<TimelineSummary> timelines) {
        return timelines.stream().map(each -> each.id().toString()).collect(Collectors.joining(","));
    }

    private String relations(TimelineSummary timeline) {
        List<TimelineSummary> lacked = lineage.lackedBy(timeline);
        return timeline.ancestry()
                        .parent()
                        .map(parent -> "branches from " + parent.timeline() + " after entry " + parent.index())
                        .orElse("has no known parent")
                + (timeline.isDropped() ? "; was dropped" : "")
                + (lacked.isEmpty() ? "" : "; lacks writes of " + names(lacked));
    }
}
