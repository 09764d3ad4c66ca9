package io.muster.backup.restore;

import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The timelines at a backup URL, oldest first.
public record Catalog(List<Inventory> timelines) {
    // A member may finish an upload after another has begun the next timeline.
    private static final Duration OVERLAP = Duration.ofMinutes(1);

    /// Lists the timelines.
    ///
    /// @param only the name of one, or empty for all
    /// @throws IOException also if there is none
    public static Catalog read(ObjectStore store, Optional<BackupKey> key, String only) throws IOException {
        List<Inventory> found = new ArrayList<>();
        for (TimelineId id : TimelineId.in(store)) {
            if (only.isEmpty() || only.equals(id.toString()) || only.startsWith(id + ".")) {
                found.addAll(Inventory.allOf(new Timeline(store, id, key)));
            }
        }
        found.removeIf(each ->
                each.isEmpty() || (only.contains(".") && !only.equals(each.id().toString())));
        if (found.isEmpty()) {
            throw new IOException(
                    only.isEmpty()
                            ? "there is no backup; use the members' --backup-url"
                            : "there is no timeline " + only + "; etcdctl backup list shows the names");
        }
        found.sort(Comparator.comparing(Inventory::start));
        return new Catalog(found);
    }

    /// The timeline that has a state.
    ///
    /// @throws IOException if none has it, or if the choice would be a guess
    public Inventory select(RestorePoint point) throws IOException {
        Inventory newest = timelines.getLast();
        if (!timelines.stream().limit(timelines.size() - 1L).allMatch(earlier -> continues(newest, earlier))) {
            throw choice("there are backups of different clusters or histories");
        }
        if (point instanceof RestorePoint.Newest && newest.snapshots().isEmpty()) {
            String problem = "the timeline " + newest.id()
                    + " has no full snapshot: it is missing, or its upload has not finished";
            throw timelines.size() == 1 ? new IOException(problem) : choice(problem);
        }
        List<Inventory> begun = timelines.stream()
                .filter(each -> !point.bases(each.snapshots()).isEmpty())
                .toList();
        if (begun.isEmpty()) {
            throw new IOException(point + " is before the oldest full snapshot. The backup has:" + describe());
        }
        List<Inventory> having =
                begun.stream().filter(each -> reaches(each, point)).toList();
        if (having.size() > 1) {
            throw choice(point + " is in several timelines");
        }
        return having.isEmpty() ? begun.getLast() : having.getFirst();
    }

    /// A warning if other histories were passed over. The selected one may have been restored from older or other data.
    public Optional<String> alternativesTo(Inventory selected) {
        return timelines.stream().allMatch(each -> each.id().sharesHistoryWith(selected.id()))
                ? Optional.empty()
                : Optional.of("the backup spans a restore or a forced start. This uses the timeline " + selected.id()
                        + "; for the data of another one, pass --timeline:" + describe());
    }

    // A cluster that has replaced a lost one without a restore is newer too, but empty.
    private static boolean continues(Inventory later, Inventory earlier) {
        if (!later.id().branch().isEmpty() || !earlier.id().branch().isEmpty()) {
            return false;
        }
        if (later.id().sharesHistoryWith(earlier.id())) {
            return later.start().plus(OVERLAP).isAfter(earlier.end());
        }
        return later.start().isAfter(earlier.end())
                && later.head().filter(Head::restored).isPresent();
    }

    private static boolean reaches(Inventory timeline, RestorePoint point) {
        return switch (point) {
            case RestorePoint.Newest _ -> false;
            case RestorePoint.AtTime(Instant time) -> !timeline.end().isBefore(time);
            case RestorePoint.AtRevision(long revision) ->
                timeline.periods().getLast().lastRevision() >= revision;
        };
    }

    private IOException choice(String problem) {
        return new IOException(problem + "; choose one with --timeline:" + describe());
    }

    private String describe() {
        return timelines.stream()
                .flatMap(each -> each.periods().stream()
                        .map(period -> "\n  " + each.id() + ": " + period.from() + " to " + period.to() + ", revisions "
                                + period.firstRevision() + " to " + period.lastRevision()))
                .collect(Collectors.joining());
    }
}
