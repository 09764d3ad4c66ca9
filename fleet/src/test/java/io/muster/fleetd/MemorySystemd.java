package io.muster.fleetd;

import io.muster.fleetd.machine.Systemd;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// A systemd without processes. Like the real one it knows a unit only after it has read the files again,
/// and refuses what it does not know.
public final class MemorySystemd implements Systemd {
    private final Map<String, Path> links = new HashMap<>();
    private final Map<String, Activity> known = new TreeMap<>();
    private final List<String> calls = new ArrayList<>();
    private final Set<String> refused = new HashSet<>();
    private final Set<String> masked = new HashSet<>();
    private final Set<String> failedDependency = new HashSet<>();
    private final Set<String> slow = new HashSet<>();
    private final Map<String, Long> restarts = new HashMap<>();

    /// The starts, stops and reloads in order, such as `start a.service`.
    public synchronized List<String> allCalls() {
        return List.copyOf(calls);
    }

    /// Those that name a unit.
    public synchronized List<String> calls() {
        return calls.stream().filter(call -> call.contains(" ")).toList();
    }

    /// Has systemd refuse a unit's file from now on.
    public synchronized void refuse(String unit) {
        refused.add(unit);
    }

    /// Has somebody mask a unit, or unmask it.
    synchronized void mask(String unit, boolean now) {
        if (now) {
            masked.add(unit);
        } else {
            masked.remove(unit);
        }
    }

    public synchronized boolean isRunning(String unit) {
        return known.containsKey(unit) && known.get(unit).active().equals("active");
    }

    /// Has a unit end by itself, as a oneshot does.
    synchronized void end(String unit) {
        known.put(unit, new Activity("loaded", "inactive", "dead"));
    }

    @Override
    public synchronized void link(Path file) throws IOException {
        String unit = String.valueOf(file.getFileName());
        if (refused.contains(unit)) {
            throw new IOException("no link to " + file);
        }
        links.put(unit, file);
    }

    @Override
    public synchronized void enable(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException("no file " + file);
        }
    }

    @Override
    public synchronized void disable(String unit) {
        links.remove(unit);
    }

    @Override
    public synchronized void reload() {
        calls.add("reload");
        links.keySet().forEach(unit -> known.putIfAbsent(unit, new Activity("loaded", "inactive", "dead")));
        known.entrySet()
                .removeIf(unit -> !links.containsKey(unit.getKey())
                        && !unit.getValue().active().equals("active"));
    }

    @Override
    public synchronized void start(String unit) throws IOException {
        if (masked.contains(unit)) {
            throw new IOException("Unit " + unit + " is masked.");
        }
        change("start", unit, new Activity("loaded", "active", "running"));
        if (failedDependency.contains(unit)) {
            end(unit);
        }
    }

    synchronized void failDependencyOf(String unit) {
        failedDependency.add(unit);
    }

    @Override
    public synchronized Optional<String> startFailure(String unit) {
        return failedDependency.contains(unit) ? Optional.of("a dependency failed") : Optional.empty();
    }

    @Override
    public synchronized void stop(String unit) throws IOException {
        if (!known.containsKey(unit)) {
            return;
        }
        boolean lingers = slow.contains(unit) && !known.get(unit).active().equals("inactive");
        change(
                "stop",
                unit,
                lingers ? new Activity("loaded", "deactivating", "stop") : new Activity("loaded", "inactive", "dead"));
    }

    /// Makes a unit's stop last until [#end] or [#kill].
    synchronized void stopSlowly(String unit) {
        slow.add(unit);
    }

    synchronized void crashAndRestart(String unit) {
        restarts.merge(unit, 1L, Long::sum);
    }

    @Override
    public synchronized void kill(String unit) throws IOException {
        change("kill", unit, new Activity("loaded", "failed", "failed"));
    }

    @Override
    public synchronized long restarts(String service) {
        return restarts.getOrDefault(service, 0L);
    }

    private void change(String verb, String unit, Activity after) throws IOException {
        if (!known.containsKey(unit)) {
            throw new IOException("Unit " + unit + " not found.");
        }
        calls.add(verb + " " + unit);
        known.put(unit, after);
    }

    @Override
    public void resetFailed(String unit) {}

    @Override
    public synchronized Map<String, Activity> activities(Collection<String> units) {
        Map<String, Activity> activities = new TreeMap<>(known);
        activities.keySet().retainAll(units);
        return activities;
    }

    /// Prints no more than the question.
    @Override
    public Answer answer(Question question) {
        return new Answer(200, String.valueOf(question));
    }
}
