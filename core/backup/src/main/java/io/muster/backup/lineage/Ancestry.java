package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// What is recorded of one timeline. Facts are only ever added, so records can be merged in any order, and a lost one
/// hides no write.
///
/// @param continued the timeline from whose log this one has branched
/// @param shares the timelines that have the same log entries, as far as that is proved
/// @param dropped the Raft index up to which `etcdctl backup drop` has given this timeline up; 0 if it has not
public record Ancestry(
        Optional<TimelineId> continued, Extents shares, BackupOrigin origin, Arrivals arrivals, long dropped) {
    public static final Ancestry UNKNOWN =
            new Ancestry(Optional.empty(), Extents.NONE, BackupOrigin.NONE, Arrivals.NONE, 0);

    public static Ancestry droppedThrough(long index) {
        return new Ancestry(Optional.empty(), Extents.NONE, BackupOrigin.NONE, Arrivals.NONE, index);
    }

    public static Ancestry sharing(Extents shares) {
        return new Ancestry(Optional.empty(), shares, BackupOrigin.NONE, Arrivals.NONE, 0);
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
                arrivals.plus(other.arrivals),
                Math.max(dropped, other.dropped));
    }

    /// For a member's record, which must not sign an operator's choice.
    public Ancestry withoutDrop() {
        return new Ancestry(continued, shares, origin, arrivals, 0);
    }

    /// The timelines that it names.
    Stream<TimelineId> mentioned() {
        return Stream.concat(
                continued.stream(),
                Stream.of(shares, origin.contains(), origin.drops())
                        .flatMap(extents -> extents.indexes().keySet().stream()));
    }

    /// Without what it says of other timelines.
    Ancestry only(Predicate<TimelineId> wanted) {
        return new Ancestry(continued.filter(wanted), shares.only(wanted), origin.only(wanted), arrivals, dropped);
    }

    /// What is true of each log that has this one's entries up to an index.
    Ancestry upTo(long index) {
        return new Ancestry(continued, shares.upTo(index), origin, arrivals, Math.min(dropped, index));
    }

    Ancestry map(UnaryOperator<Extents> change) {
        var changed = new BackupOrigin(origin.source(), change.apply(origin.contains()), change.apply(origin.drops()));
        return new Ancestry(continued, change.apply(shares), changed, arrivals, dropped);
    }

    static Ancestry from(FactLines facts) {
        return new Ancestry(
                facts.first("continues").flatMap(TimelineId::parse),
                facts.extents("shares"),
                BackupOrigin.from(facts),
                Arrivals.from(facts),
                facts.first("dropped").map(Long::parseLong).orElse(0L));
    }

    FactLines addTo(FactLines facts) {
        continued.ifPresent(id -> facts.add("continues", id));
        origin.addTo(facts.addAll("shares", shares));
        arrivals.addTo(facts);
        return dropped == 0 ? facts : facts.add("dropped", dropped);
    }
}
