package io.muster.fleetctl;

import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.EnginePlanner;
import io.muster.fleet.plan.EngineTask;
import io.muster.fleet.store.FleetKeys;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The engine and the machines of a test's cluster, without systemd. They take one step at each look at the states.
final class TestMachines {
    private static final Duration TTL = Duration.ofHours(1);

    private final FleetKeys keys;
    private final Registry registry;
    private final Machines machines;
    private final Map<String, Integer> starts = new HashMap<>();

    TestMachines(FleetKeys keys, Registry registry, Machines machines) {
        this.keys = keys;
        this.registry = registry;
        this.machines = machines;
    }

    synchronized int startsOf(String unit) {
        return starts.getOrDefault(unit, 0);
    }

    synchronized void step() {

        if (!isIdle()) {
            forget();
            place();
            registry.units().forEach(unit -> unit.machine().ifPresent(machine -> run(unit, machine)));
            registry.units().stream()
                    .filter(unit -> unit.isGlobal() && unit.desired() == TargetState.LAUNCHED)
                    .forEach(unit -> machines.list().forEach(machine -> settle(unit, machine.id())));
        }
    }

    /// A look that costs little, for tests with many units.
    private boolean isIdle() {
        return registry.statuses().isEmpty()
                && keys.children(keys.under(Registry.JOB)).stream()
                        .allMatch(job -> FleetKeys.value(job, Registry.DESIRED)
                                .filter("inactive"::equals)
                                .isPresent());
    }

    /// Machines forget units that have left them.
    private void forget() {
        for (UnitStatus status : registry.statuses()) {
            if (registry.unit(status.name())
                    .filter(unit -> unit.isOn(status.machine()))
                    .isEmpty()) {
                registry.endBeat(status.name(), status.machine());
                registry.endReport(status);
            }
        }
    }

    private void place() {
        var cluster = new Cluster(
                machines.list(),
                registry.units().stream().map(StoredUnit::scheduled).toList());
        for (EngineTask task : EnginePlanner.plan(cluster).tasks()) {
            switch (task) {
                case EngineTask.Place place -> registry.place(place.unit(), place.machine());
                case EngineTask.Unplace unplace -> registry.unplace(unplace.unit(), unplace.machine());
            }
        }
    }

    private void run(StoredUnit unit, String machine) {
        Optional<UnitStatus> last = registry.statuses(unit.name()).stream()
                .filter(status -> status.machine().equals(machine))
                .findFirst();
        if (unit.desired() != TargetState.LAUNCHED) {
            registry.endBeat(unit.name(), machine);
            report(unit, machine, "inactive", "dead");
        } else if (last.isEmpty() || unit.current() != TargetState.LAUNCHED) {
            starts.merge(unit.name(), 1, Integer::sum);
            registry.beat(unit.name(), machine, TTL);
            report(unit, machine, "activating", "start-pre");
        } else {
            switch (last.get().subState()) {
                case "start-pre" -> report(unit, machine, "activating", "start");
                case "start" -> report(unit, machine, "activating", "start-post");
                case "start-post" -> settle(unit, machine);
                default -> {}
            }
        }
    }

    private void settle(StoredUnit unit, String machine) {
        if (unit.file().last("Service", "ExecStart").orElse("").equals("/bin/false")) {
            report(unit, machine, "failed", "failed");
        } else if (unit.file().last("Service", "Type").orElse("").equals("oneshot")) {
            report(unit, machine, "inactive", "dead");
        } else {
            report(unit, machine, "active", "running");
        }
    }

    private void report(StoredUnit unit, String machine, String active, String sub) {
        registry.report(new UnitStatus(unit.name(), machine, unit.file().hash(), "loaded", active, sub, ""), TTL);
    }
}
