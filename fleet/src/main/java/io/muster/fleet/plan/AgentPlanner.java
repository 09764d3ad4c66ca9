package io.muster.fleet.plan;

import io.muster.fleet.unit.TargetState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Compares what a machine shall run with what it has.
public final class AgentPlanner {
    private AgentPlanner() {}

    /// What the agent of a machine does in one round, in this order.
    ///
    /// @param units at least those that are placed on this machine, and all global ones
    /// @param present the units whose files are on this machine
    public static List<AgentTask> plan(Machine here, Collection<ScheduledUnit> units, Collection<LocalUnit> present) {
        SortedMap<String, ScheduledUnit> wanted = new TreeMap<>();
        Site site = new Site(here);
        Collection<Demand> demands = Demand.of(units).values();
        for (Demand demand : demands) {
            if (!demand.isGlobal() && here.id().equals(demand.unit().machine())) {
                site.add(demand);
                wanted.put(demand.name(), demand.unit());
            }
        }
        for (Demand demand : demands) {
            if (demand.isGlobal() && site.obstacle(demand) == null) {
                site.add(demand);
                wanted.put(demand.name(), demand.unit());
            }
        }
        return tasks(wanted, present);
    }

    private static List<AgentTask> tasks(SortedMap<String, ScheduledUnit> wanted, Collection<LocalUnit> present) {
        List<AgentTask> unloads = new ArrayList<>();
        SortedMap<String, LocalUnit> kept = new TreeMap<>();
        SortedMap<String, LocalUnit> sorted = new TreeMap<>();
        present.forEach(unit -> sorted.put(unit.name(), unit));
        for (LocalUnit unit : sorted.values()) {
            ScheduledUnit target = wanted.get(unit.name());
            if (target == null) {
                unloads.add(new AgentTask.Unload(unit.name(), "it is no longer on this machine"));
            } else if (!target.file().hash().equals(unit.hash())) {
                unloads.add(new AgentTask.Unload(unit.name(), "its file has changed"));
            } else {
                kept.put(unit.name(), unit);
            }
        }
        List<AgentTask> loads = new ArrayList<>();
        List<AgentTask> stops = new ArrayList<>();
        List<AgentTask> starts = new ArrayList<>();
        for (ScheduledUnit unit : wanted.values()) {
            LocalUnit local = kept.get(unit.name());
            if (local == null) {
                loads.add(new AgentTask.Load(unit.name(), unit.file().hash()));
            }
            boolean launched = local != null && local.state() == TargetState.LAUNCHED;
            boolean launch = unit.desired() == TargetState.LAUNCHED;
            if (launched && !launch) {
                stops.add(new AgentTask.Stop(unit.name()));
            } else if (launch && !launched) {
                starts.add(new AgentTask.Start(unit.name()));
            }
        }
        List<AgentTask> tasks = new ArrayList<>(unloads);
        tasks.addAll(loads);
        if (!tasks.isEmpty()) {
            tasks.add(new AgentTask.Reload());
        }
        tasks.addAll(stops);
        tasks.addAll(starts);
        return List.copyOf(tasks);
    }
}
