package io.muster.fleet.plan;

import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A machine with the units on it. It counts conflicts by their patterns, so that the question whether a
/// unit fits does not depend on how many units are there.
final class Site {
    private final Machine machine;
    private final SortedMap<String, Demand> units = new TreeMap<>();
    private final SortedMap<String, Demand> replacing = new TreeMap<>();
    private final Map<Integer, Integer> declared = new HashMap<>();
    private final Map<Integer, Integer> matched = new HashMap<>();

    Site(Machine machine) {
        this.machine = machine;
    }

    String id() {
        return machine.id();
    }

    int load() {
        return units.size();
    }

    Collection<Demand> units() {
        return Collections.unmodifiableCollection(units.values());
    }

    boolean has(String unit) {
        return units.containsKey(unit);
    }

    void add(Demand demand) {
        units.put(demand.name(), demand);
        if (!demand.requirements().replaces().isEmpty()) {
            replacing.put(demand.name(), demand);
        }
        count(demand, 1);
    }

    void remove(Demand demand) {
        units.remove(demand.name());
        replacing.remove(demand.name());
        count(demand, -1);
    }

    /// What keeps a unit that is not here from coming; null when nothing does.
    @Nullable
    Obstacle obstacle(Demand demand) {
        Requirements asked = demand.requirements();
        if (!asked.acceptsId(machine.id())) {
            return Obstacle.MACHINE_ID;
        }
        if (!asked.acceptsMetadata(machine.metadata())) {
            return Obstacle.METADATA;
        }
        if (hasAny(matched, demand.conflicts()) || isRivalDeclared(demand.rivals())) {
            return Obstacle.CONFLICT;
        }
        // a global unit with peers is refused by the API; one that got past it must not depend on where others are
        if (demand.isGlobal()) {
            return null;
        }
        if (!units.keySet().containsAll(asked.peers())) {
            return Obstacle.PEER;
        }
        return machine.closed() ? Obstacle.CLOSED : null;
    }

    /// Why a placed unit may not stay, in words for people.
    String refusal(Demand demand, Obstacle obstacle) {
        return units.values().stream()
                .filter(other -> obstacle == Obstacle.CONFLICT && conflict(other, demand))
                .findFirst()
                .map(other -> "it conflicts with " + other.name())
                .orElse("its machine is " + obstacle.machine());
    }

    private static boolean conflict(Demand one, Demand other) {
        return one.conflicts().stream().anyMatch(other.rivals()::get)
                || other.conflicts().stream().anyMatch(one.rivals()::get);
    }

    /// Whether a unit here would push this one off again.
    boolean replaces(Demand demand) {
        return replacing.values().stream().anyMatch(other -> other.pushes(demand));
    }

    /// Whether this unit would push one off that is here.
    boolean isReplacedBy(Demand demand) {
        return !demand.requirements().replaces().isEmpty()
                && units.values().stream().anyMatch(demand::pushes);
    }

    private void count(Demand demand, int by) {
        demand.conflicts().forEach(glob -> declared.merge(glob, by, Integer::sum));
        demand.rivals().stream().forEach(glob -> matched.merge(glob, by, Integer::sum));
    }

    private static boolean hasAny(Map<Integer, Integer> counts, List<Integer> globs) {
        for (Integer glob : globs) {
            if (counts.getOrDefault(glob, 0) > 0) {
                return true;
            }
        }
        return false;
    }

    private boolean isRivalDeclared(BitSet rivals) {
        return !rivals.isEmpty() && rivals.stream().anyMatch(glob -> declared.getOrDefault(glob, 0) > 0);
    }
}
