package io.muster.fleetctl;

import io.muster.fleet.plan.AgentPlanner;
import io.muster.fleet.plan.AgentTask;
import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleetctl.WaitClock.Timeout;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks the start of global units. The wait is limited: one slow or dead machine must not block a deployment.
final class GlobalStart {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    // a report may predate the start, and a service that crashes is active for a moment
    private static final Duration STABLE = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private record Copy(StoredUnit unit, String machine, String label) {}

    private record Outcome(List<String> failed, List<String> pending) {}

    private GlobalStart() {}

    static void check(Session session, List<StoredUnit> units)
            throws IOException, CommandFailure, InterruptedException {
        session.out().flush();
        List<Copy> copies = units.isEmpty() ? List.of() : copies(session, units);
        if (copies.isEmpty()) {
            return;
        }
        Timeout end = session.clock().start(LIMIT);
        Outcome outcome = observe(session.fleet(), copies);
        Timeout stable = session.clock().start(STABLE);
        while (outcome.pending.isEmpty() ? !stable.hasPassed() : !end.hasPassed()) {
            session.clock().sleep(PAUSE);
            Outcome next = observe(session.fleet(), copies);
            if (!next.equals(outcome) && !end.hasPassed()) {
                stable = session.clock().start(STABLE);
            }
            outcome = next;
        }
        outcome.pending.forEach(session.err()::println);
        if (!outcome.failed.isEmpty()) {
            throw new CommandFailure(String.join("\n", outcome.failed));
        }
    }

    private static List<Copy> copies(Session session, List<StoredUnit> units) throws IOException, CommandFailure {
        Cluster cluster = session.fleet().cluster();
        List<Copy> copies = new ArrayList<>();
        for (Machine machine : cluster.machines()) {
            List<AgentTask> tasks = AgentPlanner.plan(machine, cluster.units(), List.of());
            String place = MachineNames.place(List.of(machine), machine.id(), false);
            units.stream()
                    .filter(unit -> tasks.contains(new AgentTask.Start(unit.name())))
                    .forEach(unit -> copies.add(new Copy(unit, machine.id(), unit.name() + " on " + place)));
        }
        for (StoredUnit unit : units) {
            if (copies.stream().noneMatch(copy -> copy.unit.equals(unit))) {
                session.err()
                        .println("WARNING: No machine fits global unit " + unit.name()
                                + "; it starts when one does. Check its [X-Fleet] section.");
            }
        }
        return copies;
    }

    private static Outcome observe(Fleet fleet, List<Copy> copies) throws IOException, CommandFailure {
        var outcome = new Outcome(new ArrayList<>(), new ArrayList<>());
        List<UnitStatus> statuses;
        try {
            statuses = fleet.states();
        } catch (FleetAway e) {
            return new Outcome(List.of(), List.of("WARNING: Unable to check global units: " + e.getMessage()));
        }
        for (Copy copy : copies) {
            Optional<UnitStatus> status = statuses.stream()
                    .filter(own -> own.name().equals(copy.unit.name())
                            && own.machine().equals(copy.machine)
                            && own.hash().equals(copy.unit.file().hash()))
                    .findFirst();
            Optional<UnitStatus> loaded = status.filter(UnitStatus::isLoaded);
            Optional<String> failure = loaded.flatMap(UnitStatus::failure);
            if (failure.isPresent()) {
                outcome.failed.add("Failed to start global unit " + copy.label + ": " + failure.get());
            } else if (loaded.filter(own -> own.isActive()
                            || (!own.isUp() && copy.unit.behavior().mayBeInactive()))
                    .isEmpty()) {
                String reason = status.map(own -> own.failure().orElse("it is " + own.activeState()))
                        .orElse("the machine has not reported it");
                outcome.pending.add("WARNING: Global unit " + copy.label + " is not running yet: " + reason);
            }
        }
        return outcome;
    }
}
