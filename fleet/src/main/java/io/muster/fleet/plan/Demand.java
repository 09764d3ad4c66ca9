package io.muster.fleet.plan;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitName;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A unit that shall be on a machine, with all that decides on which.
///
/// @param conflicts the numbers of its conflict patterns
/// @param rivals the conflicts of any unit, its own included, that name this one; bits, since every pattern may
/// match every unit
record Demand(ScheduledUnit unit, Requirements requirements, List<Integer> conflicts, BitSet rivals) {
    String name() {
        return unit.name();
    }

    boolean isGlobal() {
        return requirements.global();
    }

    /// Whether this unit makes the other leave its machine. Units that replace each other do not.
    boolean pushes(Demand other) {
        return requirements.replaces(other.name()) && !other.requirements.replaces(name());
    }

    /// The units that shall run, by name. Each conflict is compared once with the names it can match, so
    /// that a thousand units that share one cost no more than one.
    static SortedMap<String, Demand> of(Collection<ScheduledUnit> units) {
        SortedMap<String, Demand> demands = new TreeMap<>();
        Map<Glob, Integer> conflicts = new HashMap<>();
        for (ScheduledUnit unit : units) {
            UnitName name = new UnitName(unit.name());
            if (unit.desired() != TargetState.INACTIVE && !name.isTemplate()) {
                Requirements requirements = unit.requirements();
                List<Integer> own = requirements.conflicts().stream()
                        .map(glob -> conflicts.computeIfAbsent(glob, _ -> conflicts.size()))
                        .toList();
                demands.put(unit.name(), new Demand(unit, requirements, own, new BitSet()));
            }
        }
        conflicts.forEach((conflict, number) -> {
            String prefix = conflict.literalPrefix();
            for (Demand demand : demands.tailMap(prefix).values()) {
                if (!demand.name().startsWith(prefix)) {
                    break;
                }
                if (conflict.matches(demand.name())) {
                    demand.rivals.set(number);
                }
            }
        });
        return demands;
    }
}
