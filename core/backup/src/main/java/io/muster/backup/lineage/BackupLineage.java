package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import io.muster.storage.SnapshotMeta;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which timeline has the client writes of which other one. Restores, retention, `doctor` and the start of a new
/// cluster all decide by this. It does no I/O, and what it cannot prove counts as lacking.
///
/// A timeline *contains* writes that its state results from. It *covers* those, and those that an operator dropped.
/// The *default* is the one that covers all others.
public record BackupLineage(List<TimelineSummary> timelines) {
    // Only for timelines with the same client writes, so a wrong clock loses nothing.
    private static final Comparator<TimelineSummary> PREFERENCE = Comparator.comparing(TimelineSummary::hasSnapshot)
            .thenComparing(TimelineSummary::time)
            .thenComparing(timeline -> timeline.id().toString());

    /// What a restore without options finds.
    public sealed interface Verdict {
        /// No timeline has a client write that an operator has not dropped.
        ///
        /// @param newest the default, if it has a snapshot
        record NoWrites(Optional<TimelineSummary> newest) implements Verdict {}

        /// The default, which has a snapshot.
        record Default(TimelineSummary timeline) implements Verdict {}

        /// An operator must choose.
        ///
        /// @param text the reason, the timelines and the commands, in several lines
        /// @param timelines those that an empty cluster would have to drop
        record Undecided(String text, List<TimelineId> timelines) implements Verdict {}
    }

    public BackupLineage {
        timelines = List.copyOf(timelines);
    }

    public Verdict verdict() {
        Optional<TimelineSummary> usable = chosen().filter(TimelineSummary::hasSnapshot);
        List<TimelineSummary> wanted = lackedBy(startedEmpty(List.of()));
        if (wanted.isEmpty()) {
            return new Verdict.NoWrites(usable);
        }
        return usable.isPresent()
                ? new Verdict.Default(usable.get())
                : new Verdict.Undecided(
                        new LineageText(this).undecided(),
                        wanted.stream().map(TimelineSummary::id).toList());
    }

    /// The default, which may still lack its first snapshot.
    public Optional<TimelineSummary> chosen() {
        return choose(timelines.stream().filter(each -> !each.isDropped()).toList(), timelines);
    }

    /// The best of some candidates that covers all of the required timelines.
    public Optional<TimelineSummary> choose(List<TimelineSummary> candidates, List<TimelineSummary> required) {
        List<TimelineSummary> complete = candidates.stream()
                .filter(each -> lackedBy(each).stream().noneMatch(required::contains))
                .toList();
        // A timeline that an operator has left contains the state that they went back to, but must not win.
        return complete.stream()
                .filter(each -> complete.stream()
                        .noneMatch(other -> !other.equals(each)
                                && reach(dropsOf(other.whole()), true).has(each.id())))
                .max(PREFERENCE);
    }

    public Optional<TimelineSummary> find(TimelineId id) {
        return timelines.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    /// The same with one timeline added or replaced.
    public BackupLineage with(TimelineSummary timeline) {
        return new BackupLineage(
                Stream.concat(timelines.stream().filter(each -> !each.id().equals(timeline.id())), Stream.of(timeline))
                        .toList());
    }

    public boolean contains(TimelineSummary holder, TimelineSummary part) {
        return has(reach(Extents.of(holder.whole()), false), part.writes());
    }

    /// The timelines that this one does not cover.
    public List<TimelineSummary> lackedBy(TimelineSummary timeline) {
        return beyond(Extents.of(timeline.whole()));
    }

    /// The timelines that a cluster with this origin does not cover.
    public List<TimelineSummary> lackedBy(BackupOrigin origin) {
        return beyond(origin.contains().plus(origin.drops()));
    }

    /// The parent of a timeline, its parent, and so on.
    public List<TimelineId> ancestors(TimelineSummary timeline) {
        List<TimelineId> line = new ArrayList<>();
        Optional<LogPrefix> next = timeline.ancestry().parent();
        while (next.isPresent() && !line.contains(next.get().timeline())) {
            line.add(next.get().timeline());
            next = find(line.getLast()).flatMap(each -> each.ancestry().parent());
        }
        // A parent that has expired hides no restore before it.
        timeline.ancestry().origin().source().map(source -> source.lastWrite().timeline()).stream()
                .filter(id -> !line.contains(id))
                .forEach(line::add);
        return line;
    }

    /// The other histories that a timeline has entries of, or was restored from, directly or not.
    public Set<Long> earlierHistories(TimelineSummary timeline) {
        return Stream.concat(
                        ancestors(timeline).stream(),
                        timeline.ancestry().origin().contains().indexes().keySet().stream())
                .filter(id -> !id.sharesHistoryWith(timeline.id()))
                .map(TimelineId::history)
                .collect(Collectors.toSet());
    }

    /// The origin of a cluster that is restored from a state.
    ///
    /// @param point see [BackupOrigin.Source]
    /// @param dropped the timelines that the operator gives up, as they are now
    public BackupOrigin restored(LogPrefix state, String point, Collection<TimelineId> dropped) {
        // A timeline that has grown since it was read may have any entry as its last write.
        long lastWrite = find(state.timeline())
                .filter(timeline -> state.index() <= timeline.end())
                .map(timeline -> Math.min(timeline.lastWrite(), state.index()))
                .orElse(state.index());
        return new BackupOrigin(
                Optional.of(new BackupOrigin.Source(new LogPrefix(state.timeline(), lastWrite), point)),
                reach(Extents.of(state), false),
                reach(dropsOf(state).plus(ends(dropped)), true));
    }

    /// The origin of a cluster that starts empty. It repeats the choices of earlier ones that are still empty.
    ///
    /// @param dropped the timelines that the operator gives up, as they are now, with all that they cover
    public BackupOrigin startedEmpty(Collection<TimelineId> dropped) {
        Extents drops = timelines.stream()
                .filter(each -> !each.isDropped() && has(Extents.NONE, each.writes()))
                .map(each -> dropsOf(each.whole()))
                .reduce(ends(dropped), Extents::plus);
        return new BackupOrigin(Optional.empty(), Extents.NONE, reach(drops, true));
    }

    /// All that follows for a timeline from the records of the others, so that its own record outlasts them.
    public Ancestry flattened(TimelineSummary timeline) {
        Extents same = Extents.of(timeline.whole());
        for (Extents before = Extents.NONE; !same.equals(before); ) {
            before = same;
            same = withShared(same);
        }
        BackupOrigin origin = among(same)
                .map(each -> each.ancestry().origin())
                .reduce(timeline.ancestry().origin(), BackupOrigin::plus);
        Predicate<TimelineId> other = id -> !id.equals(timeline.id());
        var whole = new BackupOrigin(origin.source(), reach(origin.contains(), false), reach(origin.drops(), true));
        return timeline.ancestry()
                .plus(new Ancestry(Optional.empty(), same.only(other), whole.only(other), Arrivals.NONE, 0));
    }

    /// What keeps a restore without options from giving the state of a timeline: the timelines that it lacks, or else
    /// those that would be restored in its place.
    public List<TimelineSummary> rivals(TimelineSummary timeline) {
        List<TimelineSummary> lacked = lackedBy(timeline);
        if (!lacked.isEmpty()
                || chosen().filter(best -> contains(best, timeline)).isPresent()) {
            return lacked;
        }
        return chosen().map(List::of).orElseGet(() -> timelines.stream()
                .filter(each -> !each.isDropped() && !contains(timeline, each))
                .toList());
    }

    /// The highest number that a timeline of this history has or is recorded with. Records would apply to a new
    /// timeline that took the name of a deleted one.
    public int lastNumber(TimelineId ofHistory) {
        return timelines.stream()
                .flatMap(each ->
                        Stream.concat(Stream.of(each.id()), each.ancestry().mentioned()))
                .filter(ofHistory::sharesHistoryWith)
                .mapToInt(TimelineId::number)
                .max()
                .orElse(0);
    }

    private List<TimelineSummary> beyond(Extents start) {
        Extents covered = reach(start, true);
        return timelines.stream()
                .filter(each -> !each.isDropped() && !has(covered, each.writes()))
                .toList();
    }

    // A restored cluster without a write of its own has only the writes of its source.
    private boolean has(Extents reached, LogPrefix writes) {
        Set<TimelineId> seen = new HashSet<>();
        for (LogPrefix point = writes; seen.add(point.timeline()); ) {
            if (reached.at(point.timeline()) >= point.index()) {
                return true;
            }
            Optional<BackupOrigin.Source> source = find(point.timeline())
                    .flatMap(timeline -> timeline.ancestry().origin().source());
            if (point.index() > SnapshotMeta.RESTORED_INDEX || source.isEmpty()) {
                return false;
            }
            point = source.get().lastWrite();
        }
        return false;
    }

    private Extents reach(Extents start, boolean withDrops) {
        Extents reached = start;
        for (Extents before = Extents.NONE; !reached.equals(before); ) {
            before = reached;
            reached = among(before)
                    .map(each -> each.ancestry().origin())
                    .map(origin -> withDrops ? origin.contains().plus(origin.drops()) : origin.contains())
                    .reduce(withShared(before), Extents::plus);
        }
        return reached;
    }

    // That two logs are equal up to an index is true in both directions. Nothing is concluded from a deleted timeline,
    // whose folder may have held two branches.
    private Extents withShared(Extents reached) {
        List<LogPrefix> points = new ArrayList<>(reached.points());
        for (TimelineSummary timeline : timelines) {
            timeline.ancestry().shares().indexes().forEach((other, index) -> {
                points.add(new LogPrefix(other, Math.min(index, reached.at(timeline.id()))));
                if (find(other).isPresent()) {
                    points.add(new LogPrefix(timeline.id(), Math.min(index, reached.at(other))));
                }
            });
        }
        return Extents.of(points.stream());
    }

    private Extents dropsOf(LogPrefix state) {
        return among(reach(Extents.of(state), false))
                .map(each -> each.ancestry().origin().drops())
                .reduce(Extents.NONE, Extents::plus);
    }

    private Extents ends(Collection<TimelineId> ids) {
        return Extents.of(
                timelines.stream().filter(each -> ids.contains(each.id())).map(TimelineSummary::whole));
    }

    private Stream<TimelineSummary> among(Extents extents) {
        return timelines.stream().filter(each -> extents.has(each.id()));
    }
}
