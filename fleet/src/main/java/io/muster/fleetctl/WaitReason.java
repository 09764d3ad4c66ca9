package io.muster.fleetctl;

import io.muster.fleet.plan.EnginePlanner;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Explains why a unit has not reached its desired state. It plans locally, so it works with any version of fleetd.
final class WaitReason {
    private WaitReason() {}

    static String of(Fleet fleet, StoredUnit unit) throws IOException, CommandFailure {
        List<Machine> machines = fleet.machines();
        if (unit.desired() != TargetState.INACTIVE && machines.stream().noneMatch(machine -> unit.isOn(machine.id()))) {
            return EnginePlanner.plan(fleet.cluster())
                    .waiting()
                    .getOrDefault(unit.name(), "no engine has placed it yet; is disable_engine set on every machine?");
        }
        List<UnitStatus> statuses = fleet.states(unit.name());
        Optional<UnitStatus> up = statuses.stream()
                .filter(UnitStatus::isUp)
                .min(Comparator.comparing(status -> unit.isOn(status.machine())));
        if (up.isPresent()) {
            return "it is still %s (%s) on %s"
                    .formatted(
                            up.get().activeState(),
                            up.get().subState(),
                            MachineNames.place(machines, up.get().machine(), false));
        }
        return unit.machine().map(id -> MachineNames.place(machines, id, false)).orElse("its machine")
                + " has not reported it as " + unit.desired().word() + "; see journalctl -u fleet there";
    }
}
