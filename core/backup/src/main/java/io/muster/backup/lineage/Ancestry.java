package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What is recorded of one timeline. Facts are only ever added, so records can be merged in any order, and a lost one
/// hides no write.
///
/// @param continued the timeline from whose log this one has branched
/// @param shares the timelines that have the same log entries, as far as that is proved
/// @param started in a restored cluster, the members that have run
/// @param dropped the Raft index up to which `etcdctl backup drop` has given this timeline up; 0 if it has not
public record Ancestry(
        Optional<TimelineId> continued, Extents shares, BackupOrigin origin, Set<Long> started, long dropped) {
    public static final Ancestry UNKNOWN = new Ancestry(Optional.empty(), Extents.NONE, BackupOrigin.NONE, Set.of(), 0);

    public Ancestry {
        started = Set.copyOf(started);
    }

    public static Ancestry droppedThrough(long index) {
        return new Ancestry(Optional.empty(), Extents.NONE, BackupOrigin.NONE, Set.of(), index);
    }

    /// The parent, and the last of its entries that this timeline is known to have.
    public Optional<LogPrefix> parent() {
        return continued.map(id -> new LogPrefix(id, shares.at(id))).or(() -> origin.source()
                .map(source -> source.lastWrite().timeline())
                .map(id -> new LogPrefix(id, origin.contains().at(id))));
    }

    public Ancestry plus(Ancestry other) {
        return new Ancestry(
                continued.or(other::continued),
                shares.plus(other.shares),
                origin.plus(other.origin),
                Stream.concat(started.stream(), other.started.stream()).collect(Collectors.toSet()),
                Math.max(dropped, other.dropped));
    }

    /// Without what it says of other timelines.
    Ancestry only(Predicate<TimelineId> wanted) {
        return new Ancestry(continued.filter(wanted), shares.only(wanted), origin.only(wanted), started, dropped);
    }

    static Ancestry from(FactLines facts) {
        return new Ancestry(
                facts.first("continues").flatMap(TimelineId::parse),
                facts.extents("shares"),
                BackupOrigin.from(facts),
                facts.all("started").stream()
                        .map(id -> Long.parseUnsignedLong(id, 16))
                        .collect(Collectors.toSet()),
                facts.first("dropped").map(Long::parseLong).orElse(0L));
    }

    FactLines addTo(FactLines facts) {
        continued.ifPresent(id -> facts.add("continues", id));
        origin.addTo(facts.addAll("shares", shares));
        started.stream().sorted().forEach(id -> facts.add("started", Long.toHexString(id)));
        return dropped == 0 ? facts : facts.add("dropped", dropped);
    }
}
