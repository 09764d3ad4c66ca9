package io.muster.keyspace.server.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/// The histories of a world. A new one begins only where the operator has made that unavoidable.
final class Histories {
    private final World world;
    private final List<SimulatedHistory> all = new CopyOnWriteArrayList<>();
    private final Map<Origin, SimulatedHistory> open = new HashMap<>();
    private final Map<SimulatedHistory, SimulatedHistory> parents = new HashMap<>();

    Histories(World world) {
        this.world = world;
    }

    /// Takes copies of another world's histories, and returns the copy of each.
    UnaryOperator<SimulatedHistory> copyFrom(Histories other) {
        UnaryOperator<SimulatedHistory> copyOf = original -> all.get(other.all.indexOf(original));
        other.all.forEach(original -> all.add(original.copy(world)));
        other.open.forEach((origin, original) -> open.put(origin, copyOf.apply(original)));
        other.parents.forEach((forced, parent) -> parents.put(copyOf.apply(forced), copyOf.apply(parent)));
        return copyOf;
    }

    /// Oldest first.
    List<SimulatedHistory> all() {
        return all;
    }

    /// The history that a member continues if it is elected with nothing but this origin.
    SimulatedHistory of(Origin origin) {
        return open.computeIfAbsent(origin, _ -> add(origin, new CommittedLog(origin, world::found)));
    }

    /// The history of a forced start.
    ///
    /// @param committed the last entry that the member has and that was committed in `parent`
    SimulatedHistory fork(SimulatedHistory parent, long committed) {
        SimulatedHistory forced = add(parent.origin(), parent.log().copyThrough(committed));
        parents.put(forced, parent);
        return forced;
    }

    /// The history from which a forced start began this one; empty for any other.
    Optional<SimulatedHistory> parentOf(SimulatedHistory history) {
        return Optional.ofNullable(parents.get(history));
    }

    /// Whether any history began with a forced start.
    boolean hasForced() {
        return !parents.isEmpty();
    }

    /// Whether no earlier history has the same origin.
    boolean isFirstOfItsOrigin(SimulatedHistory history) {
        return all.subList(0, all.indexOf(history)).stream()
                .noneMatch(other -> other.origin().equals(history.origin()));
    }

    /// Call when a member has lost its disk. A majority of initial members that know nothing of a history can
    /// begin another one.
    void diskLost() {
        open.values().removeIf(history -> history.log().hasEntries() && isUnknownToAMajority(history));
        open.values().forEach(this::forgetVotesOfABlankMajority);
    }

    // Before the first entry, such a majority cannot tell its start from the first start of the cluster.
    private void forgetVotesOfABlankMajority(SimulatedHistory history) {
        List<Long> blank = history.initialMembers().stream()
                .filter(id -> {
                    SimulatedMember member = world.member(id);
                    return member == null || !member.data().record().hasTakenPart();
                })
                .toList();
        if (!history.log().hasEntries()
                && blank.size() > history.initialMembers().size() / 2) {
            history.forgetVotesOf(blank);
        }
    }

    private boolean isUnknownToAMajority(SimulatedHistory history) {
        long without = history.initialMembers().stream()
                .map(world::member)
                .filter(member -> member == null || !member.data().holds(history))
                .count();
        return without > history.initialMembers().size() / 2;
    }

    private SimulatedHistory add(Origin origin, CommittedLog log) {
        SimulatedHistory history = new SimulatedHistory(world, all.size() + 1, origin, log);
        all.add(history);
        return history;
    }
}
