package io.muster.fleetctl;

import io.muster.fleet.plan.Machine;
import java.util.List;
import java.util.Optional;

/// How people and lists name machines.
final class MachineNames {
    private static final int SHORT_ID = 8;

    private MachineNames() {}

    static String shown(String id, boolean full) {
        return full || id.length() <= SHORT_ID ? id : brief(id) + "...";
    }

    /// The id as one types it.
    static String brief(String id) {
        return id.substring(0, Math.min(id.length(), SHORT_ID));
    }

    /// Id and address, as lists and messages name the place of a unit.
    static String place(Machine machine, boolean full) {
        return shown(machine.id(), full) + (machine.ip().isEmpty() ? "" : "/" + machine.ip());
    }

    /// The place of a unit. Its machine may be gone.
    static String place(List<Machine> machines, String id, boolean full) {
        for (Machine machine : machines) {
            if (machine.id().equals(id)) {
                return place(machine, full);
            }
        }
        return shown(id, full);
    }

    /// The only machine whose id begins so.
    static Optional<Machine> beginningWith(List<Machine> machines, String id) throws CommandFailure {
        List<Machine> found =
                machines.stream().filter(machine -> machine.id().startsWith(id)).toList();
        if (found.size() > 1) {
            throw new CommandFailure("Unable to proceed: found more than one machine");
        }
        return found.stream().findFirst();
    }
}
