package io.muster.backup.lineage;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members of a restored cluster that had not started when it began, and those of them that have since.
///
/// @param maxLag the longest `--backup-max-lag` of those that have waited, which tells how rarely they write a head
public record Arrivals(Set<Long> awaited, Set<Long> started, Duration maxLag) {
    public static final Arrivals NONE = new Arrivals(Set.of(), Set.of(), Duration.ZERO);

    public Arrivals {
        awaited = Set.copyOf(awaited);
        started = Set.copyOf(started);
    }

    public boolean awaits(long member) {
        return awaited.contains(member) && !started.contains(member);
    }

    Arrivals plus(Arrivals other) {
        return new Arrivals(
                union(awaited, other.awaited),
                union(started, other.started),
                maxLag.compareTo(other.maxLag) < 0 ? other.maxLag : maxLag);
    }

    static Arrivals from(FactLines facts) {
        return new Arrivals(
                ids(facts, "awaited"),
                ids(facts, "started"),
                Duration.ofMillis(facts.first("max-lag").map(Long::parseLong).orElse(0L)));
    }

    void addTo(FactLines facts) {
        awaited.stream().sorted().forEach(id -> facts.add("awaited", Long.toHexString(id)));
        started.stream().sorted().forEach(id -> facts.add("started", Long.toHexString(id)));
        if (!maxLag.isZero()) {
            facts.add("max-lag", maxLag.toMillis());
        }
    }

    private static Set<Long> ids(FactLines facts, String name) {
        return facts.all(name).stream()
                .map(id -> Long.parseUnsignedLong(id, 16))
                .collect(Collectors.toSet());
    }

    private static Set<Long> union(Set<Long> some, Set<Long> others) {
        return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
    }
}
