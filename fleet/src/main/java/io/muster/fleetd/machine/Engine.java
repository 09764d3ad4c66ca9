package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.EnginePlan;
import io.muster.fleet.plan.EnginePlanner;
import io.muster.fleet.plan.EngineTask;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleetd.store.KnownUnits;
import io.muster.fleetd.store.Leadership;
import io.muster.fleetd.store.UnusedFiles;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the machines of units while it holds the cluster's lease.
final class Engine {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
    private static final int LEASE_ROUNDS = 5;
    private static final Duration SWEEP = Duration.ofMinutes(2);

    private final Registry registry;
    private final KnownUnits known;
    private final Machines machines;
    private final Leadership leadership;
    private final UnusedFiles files;
    private final Duration interval;
    private final Duration ttl;
    private final EngineCounts counts;
    private final UnitLog waiting =
            new UnitLog((unit, reason) -> LOG.warn("cannot place unit={} reason=\"{}\"", unit, reason));
    private volatile Deadline settled;
    private volatile boolean leads;
    private Deadline roundEnd = Deadline.in(Duration.ZERO);
    private Deadline nextSweep = Deadline.in(Duration.ZERO);

    /// @param ttl the life of a machine's key
    Engine(
            Registry registry,
            KnownUnits known,
            Machines machines,
            Leadership leadership,
            UnusedFiles files,
            Duration interval,
            Duration ttl,
            EngineCounts counts) {
        this.registry = registry;
        this.known = known;
        this.machines = machines;
        this.leadership = leadership;
        this.files = files;
        this.interval = interval;
        this.ttl = ttl;
        this.counts = counts;
        // after a power failure the first machine that is up must not get all units
        this.settled = Deadline.in(ttl);
    }

    Duration round() {
        try {
            Duration lease = interval.multipliedBy(LEASE_ROUNDS);
            roundEnd = Deadline.in(lease.dividedBy(2));
            leads = leadership.renew(lease);
            counts.lead(leads);
            if (leads) {
                place();
                sweep();
                return roundEnd.hasPassed() ? Duration.ZERO : interval;
            }
            leadership.awaitEnd();
            // not all at once
            return Duration.ofNanos(ThreadLocalRandom.current().nextLong(interval.toNanos()));
        } catch (KeyspaceUnavailable e) {
            counts.failedRounds.incrementAndGet();
            settle();
            throw e;
        }
    }

    /// Gives machines time to renew their keys. While the keyspace was away none could, so a missing key says
    /// nothing yet.
    void settle() {
        settled = Deadline.in(ttl);
    }

    private void sweep() {
        if (nextSweep.hasPassed()) {
            nextSweep = Deadline.in(SWEEP);
            files.sweep();
        }
    }

    /// Whether it had the lease a moment ago.
    boolean isLeading() {
        return leads;
    }

    void resign() {
        leadership.resign();
        leads = false;
    }

    private void place() {
        counts.rounds.incrementAndGet();
        List<Machine> present = machines.list();
        List<ScheduledUnit> units = known.all();
        Set<String> spared = settled.hasPassed() ? Set.of() : unitsOfMissing(present, units);
        EnginePlan plan = EnginePlanner.plan(new Cluster(present, units));
        waiting.update(plan.waiting());
        List<EngineTask> tasks = plan.tasks().stream()
                .filter(task -> !spared.contains(task.unit()))
                .toList();
        tasks.forEach(this::perform);
        if (!tasks.isEmpty()) {
            takeBack(tasks, present);
        }
    }

    /// Who closes a machine looks for its units after that. What this round has placed there later, nobody would
    /// move away.
    private void takeBack(List<EngineTask> tasks, List<Machine> before) {
        Set<String> closed = machines.list().stream()
                .filter(Machine::closed)
                .map(Machine::id)
                .collect(Collectors.toSet());
        before.stream().filter(Machine::closed).map(Machine::id).forEach(closed::remove);
        for (EngineTask task : tasks) {
            if (task instanceof EngineTask.Place place && closed.contains(place.machine())) {
                perform(new EngineTask.Unplace(place.unit(), place.machine(), "its machine has just been closed"));
            }
        }
    }

    private static Set<String> unitsOfMissing(List<Machine> present, List<ScheduledUnit> units) {
        Set<String> ids = present.stream().map(Machine::id).collect(Collectors.toSet());
        Set<String> names = new HashSet<>();
        for (ScheduledUnit unit : units) {
            String machine = unit.machine();
            if (machine != null && !ids.contains(machine) && unit.desired() != TargetState.INACTIVE) {
                names.add(unit.name());
            }
        }
        return names;
    }

    private void perform(EngineTask task) {
        if (task instanceof EngineTask.Place && roundEnd.hasPassed()) {
            // the next round goes on; one that outlasts the lease lets another engine do the same
            return;
        }
        boolean done =
                switch (task) {
                    case EngineTask.Place place -> {
                        boolean placed = registry.place(place.unit(), place.machine());
                        (placed ? counts.placed : counts.notPlaced).incrementAndGet();
                        yield placed;
                    }
                    case EngineTask.Unplace unplace -> {
                        boolean unplaced = registry.unplace(unplace.unit(), unplace.machine());
                        (unplaced ? counts.unplaced : counts.notUnplaced).incrementAndGet();
                        yield unplaced;
                    }
                };
        String verb = task instanceof EngineTask.Place ? "place" : "unplace";
        LOG.info(
                "{} unit={} machine={} reason=\"{}\"{}",
                verb,
                task.unit(),
                task.machine(),
                task.reason(),
                done ? "" : ": somebody else was faster");
    }
}
