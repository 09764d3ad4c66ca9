package io.muster.backup.restore;

import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.LineageText;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The timelines at a backup URL, oldest first, and the choice among them.
///
/// @param lineage of all timelines, also if one is named
/// @param named whether the operator has named the one timeline
public record Catalog(List<Inventory> timelines, BackupLineage lineage, boolean named) {
    /// Lists the timelines.
    ///
    /// @param only the name of one, or empty for all
    /// @throws IOException also if there is none
    public static Catalog read(ObjectStore store, Optional<BackupKey> key, String only) throws IOException {
        // First, so that the objects reach at least as far as it says.
        BackupLineage lineage = new LineageReader(store, key).readAround(only);
        List<Inventory> found = new ArrayList<>();
        List<TimelineId> wanted = lineage.timelines().stream()
                .map(TimelineSummary::id)
                .filter(id -> only.isEmpty() || only.equals(id.toString()))
                .toList();
        for (TimelineId folder :
                wanted.stream().map(id -> id.withBranch("")).distinct().toList()) {
            found.addAll(Inventory.allOf(new Timeline(store, folder, key)));
        }
        if (found.stream()
                .anyMatch(each -> !each.isEmpty() && lineage.find(each.id()).isEmpty())) {
            throw new IOException("a timeline has forked while it was read; try again");
        }
        found.removeIf(each -> each.isEmpty() || !wanted.contains(each.id()));
        if (found.isEmpty()) {
            throw new IOException(
                    only.isEmpty()
                            ? "there is no backup; use the members' --backup-url"
                            : "there is no timeline " + only + "; etcdctl backup list shows the names");
        }
        found.sort(Comparator.comparing(Inventory::start));
        return new Catalog(found, lineage, !only.isEmpty());
    }

    /// The timeline that has a state.
    ///
    /// @throws IOException if none has it, or if the choice would be a guess
    public Inventory select(RestorePoint point) throws IOException {
        if (point instanceof RestorePoint.Newest) {
            return newest();
        }
        List<Inventory> begun = timelines.stream()
                .filter(each -> !point.bases(each.snapshots()).isEmpty())
                .toList();
        if (begun.isEmpty()) {
            throw new IOException(point + " is before the oldest full snapshot. The backup has:" + periods());
        }
        if (isOnlyChoice()) {
            return timelines.getFirst();
        }
        requireKey();
        return new PastChoice(lineage, begun, point).make();
    }

    /// What a cluster that is restored from a state records. An operator who names a timeline drops the others. One
    /// who names a time or a revision drops what came later, but no branch that the default restore lacks too.
    public BackupOrigin originOf(Rebuild.Reached reached, RestorePoint point) {
        Optional<TimelineId> chosen = lineage.chosen().map(TimelineSummary::id);
        List<TimelineId> dropped;
        if (point instanceof RestorePoint.Newest && chosen.equals(Optional.of(reached.timeline()))) {
            dropped = List.of();
        } else if (named || chosen.isPresent()) {
            dropped = lineage.timelines().stream().map(TimelineSummary::id).toList();
        } else {
            dropped = List.of(reached.timeline());
        }
        return lineage.restored(new LogPrefix(reached.timeline(), reached.index()), point.option(), dropped);
    }

    /// The timelines with writes that a state lacks, and that its origin is the first to drop.
    public List<TimelineSummary> droppedBy(BackupOrigin origin) {
        List<TimelineSummary> left = lineage.lackedBy(origin);
        return lineage.lackedBy(origin.withoutDrops()).stream()
                .filter(each -> !left.contains(each))
                .toList();
    }

    public Optional<Inventory> find(TimelineId id) {
        return timelines.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    private boolean isOnlyChoice() {
        return named || lineage.timelines().size() == 1;
    }

    private Inventory newest() throws IOException {
        if (isOnlyChoice()) {
            if (timelines.getFirst().snapshots().isEmpty()) {
                throw new IOException(
                        LineageText.withoutSnapshot(timelines.getFirst().id()));
            }
            return timelines.getFirst();
        }
        requireKey();
        return lineage.chosen()
                .filter(TimelineSummary::hasSnapshot)
                .flatMap(chosen -> find(chosen.id()))
                .orElseThrow(() -> new IOException(new LineageText(lineage).undecided()));
    }

    // With a wrong key, no record would count, and the operator would be asked to choose.
    private void requireKey() throws IOException {
        for (Inventory each : timelines) {
            if (each.timeline().key().isPresent() && each.head().isPresent()) {
                each.timeline().requireKeyOf(each.head().get());
            }
        }
    }

    private String periods() {
        return timelines.stream()
                .flatMap(each -> each.periods().stream()
                        .map(period -> "\n  " + each.id() + ": " + period.from() + " to " + period.to() + ", revisions "
                                + period.firstRevision() + " to " + period.lastRevision()))
                .collect(Collectors.joining());
    }
}
