package io.muster.backup.restore;

import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.LineageReader.Depth;
import io.muster.backup.lineage.LineageText;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The timelines at a backup URL, oldest first, and the choice among them.
///
/// @param lineage of all timelines, also if one is named
/// @param named whether the operator has named the one timeline
/// @param unreadable describes the objects that the lineage does without
public record Catalog(List<Inventory> timelines, BackupLineage lineage, boolean named, List<String> unreadable) {
    /// Lists the timelines with all their objects.
    ///
    /// @param only the name of one, or empty for all
    /// @throws IOException also if there is none
    public static Catalog read(ObjectStore store, Optional<BackupKey> key, String only) throws IOException {
        return read(store, key, only, Depth.ALL);
    }

    /// The same with only the objects that the restore of a state needs.
    public static Catalog readFor(RestorePoint point, ObjectStore store, Optional<BackupKey> key, String only)
            throws IOException {
        // The branch of an old fork has a name only in a listing of all objects.
        return read(
                store,
                key,
                only,
                point instanceof RestorePoint.Newest && !only.contains(".") ? Depth.RECENT : Depth.ALL);
    }

    private static Catalog read(ObjectStore store, Optional<BackupKey> key, String only, Depth depth)
            throws IOException {
        LineageReader.Listing listing = new LineageReader(store, key).list(depth, only);
        List<Inventory> found = listing.branches().stream()
                .filter(branch -> only.isEmpty() || only.equals(branch.id().toString()))
                .map(branch -> Inventory.of(new Timeline(store, branch.id(), key), branch))
                .sorted(Comparator.comparing(Inventory::start))
                .map(each -> depth == Depth.ALL ? each : each.fromNewestSnapshot())
                .toList();
        if (found.isEmpty()) {
            throw new IOException(
                    only.isEmpty()
                            ? "there is no backup; use the members' --backup-url"
                            : "there is no timeline " + only + "; etcdctl backup list shows the names");
        }
        return new Catalog(found, listing.lineage(), !only.isEmpty(), listing.unreadable());
    }

    /// The timeline that has a state.
    ///
    /// @throws IOException if none has it, or if the choice would be a guess
    public Inventory select(RestorePoint point) throws IOException {
        return select(point, _ -> {});
    }

    /// The same, with a warning if wrong dates make the choice uncertain.
    public Inventory select(RestorePoint point, Consumer<String> warnings) throws IOException {
        if (point instanceof RestorePoint.Newest) {
            return newest();
        }
        List<Inventory> begun = timelines.stream()
                .filter(each -> !each.bases(point).isEmpty())
                .filter(each -> !(point instanceof RestorePoint.AtTime(Instant time))
                        || new EarlyStart(lineage, timelines, time).admits(each, warnings))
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
