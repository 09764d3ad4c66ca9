package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Raft index for each of several timelines, up to which something is true of its log.
public record Extents(Map<TimelineId, Long> indexes) {
    public static final Extents NONE = new Extents(Map.of());

    public Extents {
        indexes = Map.copyOf(indexes);
    }

    /// Takes the highest index of each timeline.
    public static Extents of(Stream<LogPrefix> points) {
        return new Extents(points.filter(point -> point.index() > 0)
                .collect(Collectors.toMap(LogPrefix::timeline, LogPrefix::index, Math::max)));
    }

    public static Extents of(LogPrefix point) {
        return of(Stream.of(point));
    }

    /// 0 for a timeline that is not among them.
    public long at(TimelineId timeline) {
        return indexes.getOrDefault(timeline, 0L);
    }

    public boolean has(TimelineId timeline) {
        return indexes.containsKey(timeline);
    }

    /// In a fixed order.
    public List<LogPrefix> points() {
        return indexes.entrySet().stream()
                .map(entry -> new LogPrefix(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparing(point -> point.timeline().toString()))
                .toList();
    }

    public Extents plus(Extents other) {
        Map<TimelineId, Long> both = new HashMap<>(indexes);
        other.indexes.forEach((timeline, index) -> both.merge(timeline, index, Math::max));
        return new Extents(both);
    }

    public Extents only(Predicate<TimelineId> wanted) {
        return of(points().stream().filter(point -> wanted.test(point.timeline())));
    }

    /// The same timelines, none of them beyond an index.
    public Extents upTo(long limit) {
        return of(points().stream().map(point -> new LogPrefix(point.timeline(), Math.min(point.index(), limit))));
    }
}
