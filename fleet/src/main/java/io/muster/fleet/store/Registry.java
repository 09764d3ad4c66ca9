package io.muster.fleet.store;

import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitSummary;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The units of the cluster, and what the machines report of them. Daemons of fleet 1.0.0 may share the
/// keyspace.
///
/// All methods throw [KeyspaceUnavailable] when no member answers.
public final class Registry {
    public static final String JOB = "job";
    public static final String UNIT = "unit";
    private static final String STATES = "states";
    public static final String OBJECT = "object";
    public static final String DESIRED = "target-state";
    public static final String TARGET = "target";
    public static final String HEARTBEAT = "job-state";

    private final FleetKeys keys;
    private final Machines machines;
    private final UnitFiles files;

    /// A [StoredUnit] whose file has not been read.
    public record Job(String name, String hash, TargetState desired, TargetState current, Optional<String> machine) {}

    public Registry(SharedKeyspace client, Key root) {
        this.keys = new FleetKeys(client, root);
        this.machines = new Machines(client, root);
        this.files = new UnitFiles(keys);
    }

    public UnitFiles files() {
        return files;
    }

    /// All units by name, without their files.
    public List<Job> jobs() {
        List<Node> jobs = keys.children(keys.under(JOB));
        if (jobs.isEmpty()) {
            return List.of();
        }
        Map<String, List<UnitStatus>> states = statuses().stream().collect(Collectors.groupingBy(UnitStatus::name));
        return jobs.stream()
                .flatMap(job -> job(job, states.getOrDefault(job.key().name(), List.of())).stream())
                .sorted(Comparator.comparing(Job::name))
                .toList();
    }

    /// Adds the files lazily. Units whose file is missing are left out.
    public Stream<StoredUnit> withFiles(List<Job> jobs) {
        files.prefetch(jobs.stream().map(Job::hash));
        return jobs.stream().map(this::withFile).flatMap(Optional::stream);
    }

    private Optional<StoredUnit> withFile(Job job) {
        return files.file(job.hash).map(file -> new StoredUnit(job.name, file, job.desired, job.current, job.machine));
    }

    /// All units by name, with all files in memory at once.
    public List<StoredUnit> units() {
        return withFiles(jobs()).toList();
    }

    /// All units by name, with summaries of their files.
    public List<ScheduledUnit> scheduled() {
        List<Job> jobs = jobs();
        Map<String, UnitSummary> summaries =
                files.summaries(jobs.stream().map(Job::hash).collect(Collectors.toSet()));
        return jobs.stream()
                .flatMap(job -> Stream.ofNullable(summaries.get(job.hash))
                        .map(file -> new ScheduledUnit(job.name, file, job.desired, job.machine.orElse(null))))
                .toList();
    }

    public Optional<StoredUnit> unit(String name) {
        return keys.client()
                .read(keys.under(JOB, name))
                .flatMap(job -> job(job, statuses(name)))
                .flatMap(this::withFile);
    }

    private static Optional<Job> job(Node job, List<UnitStatus> states) {
        Optional<String> target = FleetKeys.value(job, TARGET);
        boolean reported =
                states.stream().anyMatch(status -> status.isLoaded() && target.equals(Optional.of(status.machine())));
        TargetState current = !reported
                ? TargetState.INACTIVE
                : FleetKeys.value(job, HEARTBEAT).equals(target) ? TargetState.LAUNCHED : TargetState.LOADED;
        TargetState desired =
                FleetKeys.value(job, DESIRED).flatMap(TargetState::named).orElse(TargetState.INACTIVE);
        return FleetKeys.value(job, OBJECT)
                .flatMap(StoredJson::hash)
                .map(hash -> new Job(job.key().name(), hash, desired, current, target));
    }

    /// Adds a unit, or gives one another file. Its old placement does not count any more.
    public void put(String name, UnitFile file, TargetState desired) {
        // written even if it is there, as it then counts as used
        keys.set(keys.under(UNIT, file.hash()), StoredJson.unit(file), null);
        Optional<Node> old = keys.client().read(keys.under(JOB, name));
        boolean placed = old.flatMap(job -> FleetKeys.value(job, TARGET)).isPresent();
        boolean same = old.flatMap(job -> FleetKeys.value(job, DESIRED)).equals(Optional.of(desired.word()));
        // An old unit goes first, so that no machine starts the old file in the new state. A global one
        // whose state stays must not go, or all machines would stop it at once.
        if (placed || !same) {
            keys.remove(keys.under(JOB, name));
        }
        // The state precedes the object: an engine of fleet 1.0.0 places a unit that has none.
        keys.set(keys.under(JOB, name, DESIRED), desired.word(), null);
        keys.set(keys.under(JOB, name, OBJECT), StoredJson.job(name, file), null);
    }

    public void setDesired(String name, TargetState desired) {
        keys.set(keys.under(JOB, name, DESIRED), desired.word(), null);
    }

    /// Removes a unit, whatever is left of it. Returns whether there was one.
    public boolean destroy(String name) {
        return keys.remove(keys.under(JOB, name));
    }

    /// Chooses a machine for a unit that has none.
    public boolean place(String name, String machine) {
        return keys.create(keys.under(JOB, name, TARGET), machine, null);
    }

    /// Takes a unit off a machine, unless it has got another one.
    public boolean unplace(String name, String machine) {
        return keys.remove(keys.under(JOB, name, TARGET), machine);
    }

    /// Gives a unit another machine, unless it has left the old one, or the new one is closed or gone. It is never
    /// without one in between, or an engine would choose.
    public boolean move(String name, String from, String to) {
        Key target = keys.under(JOB, name, TARGET);
        if (!machines.isOpen(to) || !keys.replace(target, from, to, null)) {
            return false;
        }
        // Who drains the new machine closes it and then looks for its units, so one of us notices the other.
        return machines.isOpen(to) || !keys.replace(target, to, from, null);
    }

    /// Says that a machine has started a unit.
    public void beat(String name, String machine, Duration ttl) {
        keys.keep(keys.under(JOB, name, HEARTBEAT), machine, ttl);
    }

    /// Ends a machine's heartbeat, and leaves that of another one alone.
    public void endBeat(String name, String machine) {
        keys.remove(keys.under(JOB, name, HEARTBEAT), machine);
    }

    /// What all machines report, by unit, then machine.
    public List<UnitStatus> statuses() {
        List<UnitStatus> all = new ArrayList<>();
        keys.client().forEachChild(keys.under(STATES), unit -> all.addAll(statuses(unit)));
        return all.stream()
                .sorted(Comparator.comparing(UnitStatus::name).thenComparing(UnitStatus::machine))
                .toList();
    }

    /// What the machines report of one unit.
    public List<UnitStatus> statuses(String name) {
        return keys.client()
                .read(keys.under(STATES, name))
                .map(Registry::statuses)
                .orElse(List.of());
    }

    private static List<UnitStatus> statuses(Node unit) {
        return FleetKeys.files(unit)
                .flatMap(node -> FleetKeys.value(node).stream()
                        .flatMap(value ->
                                StoredJson.status(unit.key().name(), node.key().name(), value).stream()))
                .toList();
    }

    /// Reports a unit's state.
    public void report(UnitStatus status, Duration ttl) {
        keys.set(keys.under(STATES, status.name(), status.machine()), StoredJson.status(status), ttl);
    }

    /// Reports it in the place where readers older than fleet 1.0.0 look.
    public void reportToOlder(UnitStatus status, Duration ttl) {
        keys.set(keys.under("state", status.name()), StoredJson.status(status), ttl);
    }

    /// Takes back what a machine reported, and nothing of any other.
    public void endReport(UnitStatus status) {
        keys.remove(keys.under(STATES, status.name(), status.machine()));
        keys.removeEmpty(keys.under(STATES, status.name()));
        keys.remove(keys.under("state", status.name()), StoredJson.status(status));
    }
}
