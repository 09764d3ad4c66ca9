package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.UnitSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/// Tells the cluster what this machine's units do: at once when that changes, else often enough to stay
/// known.
final class Reporter {
    private static final Duration SHORT_TTL = Duration.ofSeconds(10);

    // A unit counts as running while both its state and its heartbeat are there, so one of them may live longer, and
    // need fewer requests.
    private static final int LONGER = 10;
    private static final Systemd.Activity ABSENT = new Systemd.Activity(UnitStatus.NOT_FOUND, "inactive", "dead");

    private final String id;
    private final Registry registry;
    private final Systemd systemd;
    private final LocalUnits local;
    private final CrashLoops crashLoops;
    private final Duration ttl;
    private final Duration period;
    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    /// @param due when the state must be told again
    /// @param allDue when the rest must be
    private record Report(UnitStatus status, boolean started, Deadline due, Deadline allDue) {}

    /// Why the version of a unit with this hash cannot be loaded, started or stopped.
    record Problem(String hash, String text) {}

    Reporter(String id, Registry registry, LocalUnits local, Systemd systemd, Duration ttl) {
        this.local = local;
        this.crashLoops = new CrashLoops(systemd);
        this.id = id;
        this.registry = registry;
        this.systemd = systemd;
        this.ttl = ttl;
        this.period = ttl.compareTo(SHORT_TTL) > 0 ? ttl.multipliedBy(4).dividedBy(5) : ttl.dividedBy(2);
    }

    /// Publishes the states of all local units, and of those that could not be loaded.
    void report(Map<String, Problem> problems) throws IOException {
        Map<String, UnitSummary> files = local.files();
        Set<String> started = local.started();
        Map<String, Systemd.Activity> activities = files.isEmpty() ? Map.of() : systemd.activities(files.keySet());
        Set<String> crashing = crashLoops.find(activities);
        Map<String, UnitStatus> statuses = new TreeMap<>();
        problems.forEach((unit, problem) -> statuses.put(unit, status(unit, problem.hash, ABSENT, problem.text)));
        files.forEach((unit, file) -> {
            Systemd.Activity activity = activities.get(unit);
            Problem problem = problems.get(unit);
            if (activity != null) {
                String failure = crashing.contains(unit)
                        ? "it exited after its start and systemd restarted it"
                        : systemd.startFailure(unit).orElse("");
                statuses.put(unit, status(unit, file.hash(), activity, problem == null ? failure : problem.text));
            }
        });
        statuses.forEach((unit, status) -> report(status, started.contains(unit)));
        for (String unit : Set.copyOf(reports.keySet())) {
            if (!statuses.containsKey(unit)) {
                end(unit);
            }
        }
    }

    private UnitStatus status(String unit, String hash, Systemd.Activity activity, String problem) {
        return new UnitStatus(unit, id, hash, activity.load(), activity.active(), activity.sub(), problem);
    }

    /// Publishes that units are about to start. The next report replaces this.
    void announceStarts(List<String> units) {
        Map<String, UnitSummary> files = local.files();
        for (String unit : units) {
            Report last = reports.get(unit);
            String hash = Objects.requireNonNull(files.get(unit)).hash();
            String problem = last != null && last.status.hash().equals(hash) ? last.status.problem() : "";
            report(status(unit, hash, Systemd.Activity.QUEUED, problem), false);
        }
    }

    void started(String unit) {
        crashLoops.watch(unit);
    }

    /// Keeps the last reports alive while the agent is busy or systemd hangs: an expired one would mean "stopped".
    void renew() {
        reports.keySet().forEach(this::renew);
    }

    private synchronized void renew(String unit) {
        Report last = reports.get(unit);
        if (last != null) {
            report(last.status, last.started);
        }
    }

    /// Has a unit reported next time as if it were new.
    synchronized void repeat(String unit) {
        reports.computeIfPresent(unit, (_, last) -> unknown(last.status(), last.started()));
    }

    private static Report unknown(UnitStatus status, boolean started) {
        Deadline now = Deadline.in(Duration.ZERO);
        return new Report(status, started, now, now);
    }

    private synchronized void report(UnitStatus status, boolean started) {
        String unit = status.name();
        Report last = reports.getOrDefault(unit, unknown(status, false));
        boolean changed = !last.status().equals(status);
        boolean due = last.due().hasPassed();
        boolean allDue = last.allDue().hasPassed();
        if (due || changed) {
            registry.report(status, ttl);
        }
        if (allDue || changed) {
            registry.reportToOlder(status, ttl.multipliedBy(LONGER));
        }
        if (started && (allDue || !last.started())) {
            registry.beat(unit, id, ttl.multipliedBy(LONGER));
        }
        if (!started && last.started()) {
            registry.endBeat(unit, id);
        }
        reports.put(
                unit,
                new Report(
                        status,
                        started,
                        due ? next(period) : last.due(),
                        allDue ? next(period.multipliedBy(LONGER)) : last.allDue()));
    }

    // Units that began together, as after a power failure, shall not be told together for ever.
    private static Deadline next(Duration period) {
        long most = period.toNanos();
        return Deadline.in(Duration.ofNanos(ThreadLocalRandom.current().nextLong(most * 3 / 4, most)));
    }

    /// Drops all reports, and leaves their keys alone.
    synchronized void forget() {
        reports.clear();
    }

    /// Takes back what was told of a unit.
    synchronized void end(String unit) {
        Report last = reports.get(unit);
        if (last != null) {
            registry.endBeat(unit, id);
            registry.endReport(last.status());
            reports.remove(unit);
        }
    }
}
