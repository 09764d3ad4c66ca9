package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.fleet.plan.AgentPlanner;
import io.muster.fleet.plan.AgentTask;
import io.muster.fleet.plan.LocalUnit;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.Machines;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitSummary;
import io.muster.fleetd.store.KnownUnits;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes this machine run the units that are placed on it. Without an answer of the keyspace it changes
/// nothing.
final class Agent {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);
    private static final Duration STOP = Duration.ofMillis(500);
    private static final Duration LOOK = Duration.ofMillis(50);

    private final String id;
    private final KnownUnits known;
    private final Machines machines;
    private final LocalUnits local;
    private final Systemd systemd;
    private final Reporter reporter;
    private final Handover handover;
    private final Rollouts rollouts;
    private final Steps steps = new Steps();
    private final UnitLog waiting = new UnitLog((unit, reason) -> LOG.info("{}: waiting: {}", unit, reason));
    private final Map<String, Reporter.Problem> problems = new HashMap<>();

    /// What a round has left to do.
    enum Progress {
        SETTLED,
        /// A unit is stopping or starting, here or elsewhere.
        WAITING,
        /// Something has failed, and may stay so for long.
        BLOCKED
    }

    Agent(
            String id,
            KnownUnits known,
            Machines machines,
            LocalUnits local,
            Systemd systemd,
            Reporter reporter,
            Handover handover,
            Rollouts rollouts) {
        this.id = id;
        this.known = known;
        this.machines = machines;
        this.local = local;
        this.systemd = systemd;
        this.reporter = reporter;
        this.handover = handover;
        this.rollouts = rollouts;
    }

    void report() throws IOException {
        reporter.report(problems);
    }

    Progress reconcile() throws IOException {
        Optional<Machine> here = machines.find(id);
        if (here.isEmpty()) {
            LOG.info("units wait until this machine is announced");
            return Progress.BLOCKED;
        }
        List<ScheduledUnit> units = known.of(id);
        local.read();
        Set<String> started = local.started();
        // a unit that was destroyed and created again at once keeps running, but has lost its heartbeat
        started.stream().filter(unit -> known.lacksHeartbeat(unit, id)).forEach(reporter::repeat);
        Map<String, UnitSummary> files = local.files();
        List<LocalUnit> present = files.entrySet().stream()
                .map(file -> new LocalUnit(
                        file.getKey(),
                        file.getValue().hash(),
                        started.contains(file.getKey()) ? TargetState.LAUNCHED : TargetState.LOADED))
                .toList();
        Map<String, String> later = rollouts.delayed(units);
        List<ScheduledUnit> due = units.stream()
                .map(unit -> later.containsKey(unit.name())
                        ? unit.withFile(files.getOrDefault(unit.name(), unit.file()))
                        : unit)
                .toList();
        Map<String, String> delayed = perform(AgentPlanner.plan(here.get(), due, present), due);
        boolean waits = !delayed.isEmpty() || rollouts.inProgress();
        delayed.putAll(later);
        waiting.update(delayed);
        Map<String, String> failures = steps.finish();
        problems.clear();
        for (ScheduledUnit unit : due) {
            String failure = failures.get(unit.name());
            if (failure != null) {
                problems.put(unit.name(), new Reporter.Problem(unit.file().hash(), failure));
            }
        }
        if (waits) {
            return Progress.WAITING;
        }
        return failures.isEmpty() && later.isEmpty() ? Progress.SETTLED : Progress.BLOCKED;
    }

    /// Stops and removes all units without telling the cluster, because another machine reports under this ID.
    void abandonUnits() throws IOException {
        reporter.forget();
        problems.clear();
        local.read();
        Set<String> units = new TreeSet<>(local.files().keySet());
        if (units.isEmpty()) {
            return;
        }
        units.removeAll(stop(List.copyOf(units)));
        for (String unit : units) {
            steps.attempt(unit, "remove, as the machine ID is a duplicate", () -> local.remove(unit));
        }
        steps.attempt("systemd", "reload", local::reload);
        steps.finish();
    }

    /// Returns the units that wait for a stop, with the reasons.
    private Map<String, String> perform(List<AgentTask> tasks, List<ScheduledUnit> units) throws IOException {
        Set<String> stopping = stop(tasks.stream()
                .filter(AgentTask.Unload.class::isInstance)
                .map(Agent::unit)
                .toList());
        Set<String> skipped = new HashSet<>(stopping);
        Set<String> starting = new TreeSet<>();
        for (AgentTask task : tasks) {
            String unit = unit(task);
            if (!skipped.contains(unit) && !perform(unit, task, starting)) {
                skipped.add(unit);
            }
        }
        Map<String, String> delayed = new HashMap<>();
        stopping.forEach(unit -> delayed.put(unit, "it is still stopping"));
        for (ScheduledUnit unit : units) {
            if (starting.contains(unit.name())) {
                stopping.stream()
                        .filter(unit.requirements()::excludes)
                        .findFirst()
                        .ifPresent(other -> delayed.put(unit.name(), other + " is still stopping"));
            }
        }
        starting.removeAll(delayed.keySet());
        delayed.putAll(handover.delayed(starting));
        starting.removeAll(delayed.keySet());
        Set<String> sidekicks = new HashSet<>(local.started());
        sidekicks.removeAll(skipped);
        start(starting, sidekicks);
        return delayed;
    }

    private static String unit(AgentTask task) {
        return switch (task) {
            case AgentTask.Unload unload -> unload.unit();
            case AgentTask.Load load -> load.unit();
            case AgentTask.Reload _ -> "systemd";
            case AgentTask.Stop(var unit) -> unit;
            case AgentTask.Start(var unit) -> unit;
        };
    }

    /// Performs a task, except that starts are only collected.
    private boolean perform(String unit, AgentTask task, Set<String> starting) throws IOException {
        return switch (task) {
            case AgentTask.Unload unload ->
                steps.attempt(unit, "remove, as " + unload.reason(), () -> local.remove(unit));
            case AgentTask.Load load ->
                steps.attempt(
                        unit,
                        "load",
                        () -> local.load(
                                unit,
                                known.file(unit, load.hash())
                                        .orElseThrow(
                                                () -> new IOException("its file has just been replaced or removed"))));
            case AgentTask.Reload _ -> steps.attempt(unit, "reload", local::reload);
            case AgentTask.Stop _ -> steps.attempt(unit, "stop", () -> local.stop(unit));
            case AgentTask.Start _ -> starting.add(unit);
        };
    }

    /// Starts units, and then those of the launched units that systemd had stopped together with them.
    private void start(Set<String> units, Set<String> launched) throws IOException {
        Set<String> started = new HashSet<>();
        for (String unit : units) {
            if (steps.attempt(unit, "start", () -> local.start(unit))) {
                reporter.started(unit);
                started.add(unit);
            }
        }
        if (started.isEmpty()) {
            return;
        }
        Set<String> bound = new TreeSet<>();
        for (String unit : launched) {
            if (local.behavior(unit).boundTo().anyMatch(started::contains)) {
                bound.add(unit);
            }
        }
        launched.removeAll(bound);
        start(bound, launched);
    }

    /// Stops units side by side. Returns those that are still up after a moment: they need their
    /// files, which hold the commands that clean up behind them.
    private Set<String> stop(List<String> units) throws IOException {
        Map<String, Systemd.Activity> before = systemd.up(units);
        Set<String> started = local.started();
        Deadline end = Deadline.in(Duration.ZERO);
        for (String unit : units) {
            Systemd.Activity activity = before.get(unit);
            // also those that are down, as a start may be about to come
            if (activity == null || !activity.isStopping() || started.contains(unit)) {
                steps.attempt(unit, "stop", () -> local.stop(unit));
                end = Deadline.in(STOP);
            }
        }
        Set<String> up = systemd.up(units).keySet();
        while (!up.isEmpty() && !end.hasPassed() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(LOOK.toNanos());
            up = systemd.up(up).keySet();
        }
        return up;
    }
}
