package io.muster.fleet.store;

import io.muster.fleet.plan.Requirements;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitBehavior;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitSummary;
import java.util.Optional;

/// A unit of the cluster.
///
/// @param desired what it shall be; inactive when the keyspace has no such word
/// @param current what it is on its machine; for a unit without one it is inactive
/// @param machine the id of the machine that was chosen for it
public record StoredUnit(
        String name, UnitFile file, TargetState desired, TargetState current, Optional<String> machine) {
    /// Whether it runs on every machine that fits.
    public boolean isGlobal() {
        return Requirements.of(new UnitName(name), file).global();
    }

    public boolean isOn(String id) {
        return machine.filter(id::equals).isPresent();
    }

    /// What the planners need of it.
    public ScheduledUnit scheduled() {
        return new ScheduledUnit(name, UnitSummary.of(file), desired, machine.orElse(null));
    }

    public UnitBehavior behavior() {
        return new UnitBehavior(new UnitName(name), file);
    }
}
