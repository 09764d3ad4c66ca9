package io.muster.backup.restore;

import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.TimelineSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The restore of an initial member whose cluster has already started without it, and has begun a timeline. The member
/// can join only with the state that the others began with, which is no longer the newest.
///
/// @param started the timeline of that cluster
public record LateRestore(TimelineSummary started, BackupOrigin.Source source) {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration MIN_SILENCE = Duration.ofSeconds(15);

    /// Finds a restored cluster that, as far as its records go, still waits for this member.
    public static Optional<LateRestore> find(BackupLineage lineage, long cluster, long member) {
        List<TimelineId> continued = lineage.timelines().stream()
                .flatMap(each -> lineage.ancestors(each).stream())
                .toList();
        return lineage.timelines().stream()
                .filter(each -> each.id().cluster() == cluster && !continued.contains(each.id()))
                .filter(each -> each.ancestry().arrivals().awaits(member))
                .max(Comparator.comparing(TimelineSummary::time))
                .flatMap(started -> started.ancestry()
                        .origin()
                        .source()
                        .filter(source -> !source.point().isEmpty())
                        .map(source -> new LateRestore(started, source)));
    }

    /// The time in which a running cluster writes at least three heads.
    public Duration silenceLimit() {
        Duration threeHeads =
                started.ancestry().arrivals().maxLag().multipliedBy(3).dividedBy(2);
        return threeHeads.compareTo(MIN_SILENCE) < 0 ? MIN_SILENCE : threeHeads;
    }

    /// Whether the cluster writes a head within that time. If it was lost in turn, all members need its newest state.
    public boolean isRunning(Catalog catalog) throws IOException, InterruptedException {
        Timeline any = catalog.timelines().getFirst().timeline();
        Timeline timeline = new Timeline(any.store(), started.id(), any.key());
        for (long left = silenceLimit().dividedBy(POLL); left > 0; left--) {
            if (timeline.soundHead()
                    .map(Head::time)
                    .filter(time -> !time.equals(started.time()))
                    .isPresent()) {
                return true;
            }
            Thread.sleep(POLL);
        }
        return false;
    }

    /// The options that give the state that the cluster began with.
    public String options() {
        return "--timeline=" + source.lastWrite().timeline()
                + (source.point().startsWith("--") ? " " + source.point() : "");
    }

    /// The timeline of that state.
    ///
    /// @throws IOException if the options name another state
    public Inventory select(Catalog catalog, RestorePoint point) throws IOException {
        return catalog.find(source.lastWrite().timeline())
                .filter(each -> point.option().equals(source.point())
                        && !each.bases(point).isEmpty())
                .orElseThrow(() -> mismatch("; use the same options"));
    }

    /// The cluster's own origin, so that this member drops nothing more.
    ///
    /// @throws IOException if the same options have led to another state
    public BackupOrigin originOf(Rebuild.Reached reached) throws IOException {
        BackupOrigin origin = started.ancestry().origin();
        if (origin.contains().at(reached.timeline()) != reached.index()) {
            throw mismatch(", and that timeline has grown since");
        }
        return origin;
    }

    private IOException mismatch(String cause) {
        return new IOException("the other members already run in the timeline " + started.id()
                + ". They were restored with " + options() + cause
                + ". You can also start this member without data, with --join, or stop them and restore all members");
    }
}
