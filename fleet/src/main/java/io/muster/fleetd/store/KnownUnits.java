package io.muster.fleetd.store;

import io.muster.fleet.plan.Requirements;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.FleetKeys;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.StoredJson;
import io.muster.fleet.store.UnitFiles;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitSummary;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// All units as this machine knows them: read once, then changed by what a watch tells. So a change costs
/// each machine one small line; if each read all units anew, a hundred of them would keep the keyspace
/// busy for seconds. A unit's file is read when somebody asks for the unit.
public final class KnownUnits {

    private final KeyspaceClient client;

    private final Key jobs;
    private final boolean follows;
    private final SortedMap<String, Map<String, String>> values = new TreeMap<>();
    private final UnitFiles files;
    private final Set<String> newcomers = new HashSet<>();
    // up to where changes are known; 0 when all must be read
    private long index;
    private @Nullable Changes changes;

    /// Whom a change concerns.
    public enum Concern {
        NOBODY,
        OTHER_MACHINES,
        THIS_MACHINE
    }

    /// @param follows whether a watch tells of changes; else all units are read each time
    public KnownUnits(KeyspaceClient client, Key root, UnitFiles files, boolean follows) {
        this.client = client;
        this.files = files;
        this.jobs = new FleetKeys(client, root).under(Registry.JOB);
        this.follows = follows;
    }

    /// All units by name, without those whose file is missing.
    public List<ScheduledUnit> all() {
        return units(_ -> true);
    }

    /// The units that a machine may have to run: its own, and those without a machine, such as global ones.
    public List<ScheduledUnit> of(String machine) {
        return units(job -> job.getOrDefault(Registry.TARGET, machine).equals(machine));
    }

    private synchronized List<ScheduledUnit> units(Predicate<Map<String, String>> wanted) {
        refresh();
        Map<String, Map<String, String>> found = new TreeMap<>(values);
        found.values().removeIf(wanted.negate());
        files.retain(hashes(values.values()));
        files.summaries(hashes(found.values()));
        return found.entrySet().stream()
                .flatMap(job -> summary(job.getValue()).map(file -> unit(job.getKey(), job.getValue(), file)).stream())
                .toList();
    }

    private static ScheduledUnit unit(String name, Map<String, String> job, UnitSummary file) {
        TargetState desired =
                TargetState.named(job.getOrDefault(Registry.DESIRED, "")).orElse(TargetState.INACTIVE);
        return new ScheduledUnit(name, file, desired, job.get(Registry.TARGET));
    }

    /// The whole file of a unit; empty when the unit is gone or no longer has this hash.
    public synchronized Optional<UnitFile> file(String unit, String hash) {
        return Optional.ofNullable(values.getOrDefault(unit, Map.of()).get(Registry.OBJECT))
                .flatMap(files::file)
                .filter(file -> file.hash().equals(hash));
    }

    /// Whether the unit is placed on this machine, which has no heartbeat for it.
    public synchronized boolean lacksHeartbeat(String unit, String machine) {
        Map<String, String> job = values.getOrDefault(unit, Map.of());
        return machine.equals(job.get(Registry.TARGET)) && !machine.equals(job.get(Registry.HEARTBEAT));
    }

    /// Reads all units if changes may have been missed. Returns whether it did.
    private boolean refresh() {
        if (follows && (changes == null || changes.isClosed())) {
            // before the units are read, so that nothing can happen between both
            changes = client.watch(jobs);
            index = 0;
        }
        if (follows && index != 0) {
            return false;
        }
        KeyspaceClient.Reading reading = client.readWithIndex(jobs);
        values.clear();
        for (Node job : reading.node().map(Node::nodes).orElse(List.of())) {
            Map<String, String> present = new HashMap<>();
            FleetKeys.files(job).forEach(file -> put(present, file));
            values.put(job.key().name(), present);
        }
        index = reading.index();
        return true;
    }

    /// Keeps what a key of a unit holds; of its object that is the hash of its file.
    private static void put(Map<String, String> job, Node key) {
        String name = key.key().name();
        FleetKeys.value(key)
                .flatMap(value -> name.equals(Registry.OBJECT) ? StoredJson.hash(value) : Optional.of(value))
                .ifPresentOrElse(value -> job.put(name, value), () -> job.remove(name));
    }

    private static Set<String> hashes(Collection<Map<String, String>> jobs) {
        return jobs.stream()
                .map(job -> job.getOrDefault(Registry.OBJECT, ""))
                .filter(hash -> !hash.isEmpty())
                .collect(Collectors.toSet());
    }

    private Optional<UnitSummary> summary(Map<String, String> job) {
        return files.cachedSummary(job.getOrDefault(Registry.OBJECT, ""));
    }

    /// Waits for a change; a heartbeat is none. Who follows must also ask [#hasNewGlobal()] from time to time.
    ///
    /// @param machine the id of this machine
    public Concern follow(String machine) {
        Changes followed;
        synchronized (this) {
            if (refresh() || changes == null) {
                return Concern.THIS_MACHINE;
            }
            followed = changes;
        }
        return followed.next().map(event -> apply(event, machine)).orElse(Concern.NOBODY);
    }

    private synchronized Concern apply(Event event, String machine) {
        Node node = event.node();
        if (index == 0 || node.modifiedIndex() <= index) {
            return Concern.NOBODY;
        }
        index = node.modifiedIndex();
        if (jobs.isAtOrBelow(node.key())) {
            // somebody has removed all units at once
            values.clear();
            return Concern.THIS_MACHINE;
        }
        boolean whole = node.key().parent().equals(jobs);
        String unit = whole ? node.key().name() : node.key().parent().name();
        Map<String, String> before = values.getOrDefault(unit, Map.of());
        Map<String, String> after = new HashMap<>(whole ? Map.of() : before);
        put(after, node);
        if (after.isEmpty()) {
            values.remove(unit);
        } else {
            values.put(unit, after);
        }
        return node.key().name().equals(Registry.HEARTBEAT) ? Concern.NOBODY : concern(unit, before, after, machine);
    }

    private Concern concern(String unit, Map<String, String> before, Map<String, String> after, String machine) {
        String old = before.get(Registry.TARGET);
        String now = after.get(Registry.TARGET);
        boolean here = machine.equals(old) || machine.equals(now);
        if (old == null && now == null) {
            here = isGlobal(unit, before) || isGlobal(unit, after);
            if (summary(after).isEmpty()) {
                // most get a machine in a moment, and then only that needs the file
                newcomers.add(unit);
            }
        }
        return here ? Concern.THIS_MACHINE : Concern.OTHER_MACHINES;
    }

    private boolean isGlobal(String unit, Map<String, String> job) {
        return summary(job)
                .map(file -> Requirements.of(new UnitName(unit), file.rules()).global())
                .orElse(false);
    }

    /// Whether any unit that has come since the last call is global, and so concerns each machine.
    public synchronized boolean hasNewGlobal() {
        if (newcomers.isEmpty()) {
            return false;
        }
        Map<String, Map<String, String>> waiting = new TreeMap<>(values);
        waiting.keySet().retainAll(newcomers);
        waiting.values().removeIf(job -> job.containsKey(Registry.TARGET));
        files.retain(hashes(values.values()));
        files.summaries(hashes(waiting.values()));
        newcomers.clear();
        return waiting.entrySet().stream().anyMatch(job -> isGlobal(job.getKey(), job.getValue()));
    }
}
