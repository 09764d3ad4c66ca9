package io.muster.fleetd.machine;

import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitBehavior;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitSummary;
import io.muster.fleetd.store.KnownUnits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The changed global units whose old version still runs on this machine.
final class Rollouts {
    private final String id;
    private final Registry registry;
    private final KnownUnits known;
    private final LocalUnits local;
    private final Presence presence;
    private final Map<ScheduledUnit, Rollout> open = new HashMap<>();

    Rollouts(String id, Registry registry, KnownUnits known, LocalUnits local, Presence presence) {
        this.id = id;
        this.registry = registry;
        this.known = known;
        this.local = local;
        this.presence = presence;
    }

    /// Returns the units that keep their old file for now, with the reasons.
    Map<String, String> delayed(List<ScheduledUnit> units) {
        Map<String, UnitSummary> files = local.files();
        Set<String> started = local.started();
        Set<String> exclusive = local.exclusive();
        Set<ScheduledUnit> changed = units.stream()
                .filter(unit -> unit.desired() == TargetState.LAUNCHED && started.contains(unit.name()))
                .filter(unit -> !unit.file().equals(files.get(unit.name())))
                .filter(unit -> unit.requirements().global() && !exclusive.contains(unit.name()))
                .collect(Collectors.toSet());
        open.keySet().retainAll(changed);
        Map<String, String> delayed = new HashMap<>();
        for (ScheduledUnit unit : changed) {
            if (presence.isRecovering()) {
                delayed.put(unit.name(), "other machines may not have reported since the outage");
            } else {
                open.computeIfAbsent(unit, this::begin)
                        .delay(registry.statuses(unit.name()), System.nanoTime())
                        .ifPresent(reason -> delayed.put(unit.name(), reason));
            }
        }
        return delayed;
    }

    /// Whether any rollout is expected to continue soon.
    boolean inProgress() {
        return !open.values().stream().allMatch(Rollout::isHalted);
    }

    private Rollout begin(ScheduledUnit unit) {
        String hash = unit.file().hash();
        return new Rollout(
                id,
                hash,
                known.file(unit.name(), hash)
                        .filter(file -> new UnitBehavior(new UnitName(unit.name()), file).mayBeInactive())
                        .isPresent());
    }
}
