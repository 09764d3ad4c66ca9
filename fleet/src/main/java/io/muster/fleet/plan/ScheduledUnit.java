package io.muster.fleet.plan;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitSummary;
import org.jspecify.annotations.Nullable;

/// A unit as the keyspace has it.
///
/// @param machine the id of the machine it is placed on; null when it is on none, and always for a global
/// unit
public record ScheduledUnit(
        String name,
        UnitSummary file,
        TargetState desired,
        @Nullable String machine) {
    /// The unit as it was with another file.
    public ScheduledUnit withFile(UnitSummary other) {
        return new ScheduledUnit(name, other, desired, machine);
    }

    public Requirements requirements() {
        return Requirements.of(new UnitName(name), file.rules());
    }
}
