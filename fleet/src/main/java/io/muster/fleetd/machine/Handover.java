package io.muster.fleetd.machine;

import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Delays the start of a unit while a live machine still reports a copy of it. Checking on the receiving machine covers
/// every kind of move, whichever client or engine made it.
final class Handover {
    // for more units than this, all states are read in one request
    private static final int SINGLE_READS = 10;

    private final String id;
    private final Registry registry;
    private final Machines machines;
    private final LocalUnits local;
    private final Reporter reporter;
    private final Presence presence;
    private Map<String, String> previous = Map.of();

    Handover(String id, Registry registry, Machines machines, LocalUnits local, Reporter reporter, Presence presence) {
        this.id = id;
        this.registry = registry;
        this.machines = machines;
        this.local = local;
        this.reporter = reporter;
        this.presence = presence;
    }

    /// Returns those of the units that must not start yet, with the reasons.
    Map<String, String> delayed(Set<String> starting) throws IOException {
        Map<String, String> delayed = new HashMap<>(presence.isRecovering() ? previous : Map.of());
        if (!starting.isEmpty()) {
            Set<String> idle = new HashSet<>(local.exclusive());
            idle.removeAll(local.started());
            addCopies(idle, delayed);
            // Announce, then check again: of two machines that start a unit at once, at least one sees the other.
            List<String> free = starting.stream()
                    .filter(unit -> idle.contains(unit) && !delayed.containsKey(unit))
                    .toList();
            if (!free.isEmpty()) {
                reporter.announceStarts(free);
                addCopies(idle, delayed);
            }
        }
        delayed.keySet().retainAll(starting);
        previous = Map.copyOf(delayed);
        return previous;
    }

    private void addCopies(Set<String> units, Map<String, String> delayed) throws IOException {
        List<UnitStatus> statuses = units.size() > SINGLE_READS
                ? registry.statuses()
                : units.stream()
                        .flatMap(unit -> registry.statuses(unit).stream())
                        .toList();
        Map<String, Boolean> alive = new HashMap<>();
        for (UnitStatus status : statuses) {
            if (units.contains(status.name())
                    && status.isUp()
                    && !status.machine().equals(id)
                    && alive.computeIfAbsent(
                            status.machine(), other -> machines.find(other).isPresent())) {
                delayed.put(status.name(), status.name() + " has not stopped on machine " + status.machine());
            }
        }
        addLinked(units, delayed);
    }

    /// Starting a sidekick or a timer would make systemd start the delayed unit too.
    private void addLinked(Set<String> units, Map<String, String> delayed) throws IOException {
        int before = 0;
        while (delayed.size() > before) {
            before = delayed.size();
            for (String unit : units) {
                local.behavior(unit).linked().filter(units::contains).forEach(other -> {
                    delayed.computeIfAbsent(unit, _ -> delayed.get(other));
                    delayed.computeIfAbsent(other, _ -> delayed.get(unit));
                });
            }
        }
    }
}
