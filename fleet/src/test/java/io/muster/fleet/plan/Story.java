package io.muster.fleet.plan;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitOption;
import io.muster.fleet.unit.UnitSummary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A cluster that does what the planners say, one line of a story at a time. A blank line begins anew.
///
/// - `machine ID [KEY=VALUE]…` and `gone ID`
/// - `inactive|loaded|launched UNIT [| OPTION=VALUE]…`, with options of `[X-Fleet]`, and `destroy UNIT`
/// - `engine` and `agent ID`: plan, and do it
/// - `rebalance`, and `drain ID`, which closes the machine as well, until `open ID`
final class Story {
    private final SortedMap<String, Machine> machines = new TreeMap<>();
    private final SortedMap<String, ScheduledUnit> units = new TreeMap<>();
    private final Map<String, SortedMap<String, LocalUnit>> present = new TreeMap<>();

    List<String> play(String line) {
        String[] parts = line.split(" \\| ");
        List<String> words = List.of(parts[0].split(" "));
        String name = words.getLast();
        switch (words.getFirst()) {
            case "" -> {
                machines.clear();
                units.clear();
                present.clear();
            }
            case "#" -> {}
            case "machine" ->
                machines.put(words.get(1), new Machine(words.get(1), "", metadata(words.subList(2, words.size()))));
            case "open" -> machines.computeIfPresent(name, (_, machine) -> machine.withClosed(false));
            case "gone" -> machines.remove(name);
            case "destroy" -> units.remove(name);
            case "rebalance" -> {
                return move(MovePlanner.rebalance(cluster()));
            }
            case "drain" -> {
                MovePlan plan = MovePlanner.drain(cluster(), name);
                machines.computeIfPresent(name, (_, machine) -> machine.withClosed(true));
                return move(plan);
            }
            case "engine" -> {
                return engine();
            }
            case "agent" -> {
                return agent(machines.getOrDefault(name, new Machine(name, "", Map.of())));
            }
            default -> {
                return unit(name, TargetState.named(words.getFirst()).orElseThrow(), parts);
            }
        }
        return List.of();
    }

    private static Map<String, String> metadata(List<String> pairs) {
        return pairs.stream().map(pair -> pair.split("=")).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private List<String> unit(String name, TargetState desired, String[] parts) {
        ScheduledUnit old = units.get(name);
        UnitFile file = new UnitFile(Arrays.stream(parts)
                .skip(1)
                .map(option -> option.split("=", 2))
                .map(option -> new UnitOption("X-Fleet", option[0], option[1]))
                .toList());
        if (old != null && parts.length == 1) {
            file = old.file().rules();
        }
        units.put(name, new ScheduledUnit(name, UnitSummary.of(file), desired, old == null ? null : old.machine()));
        return Requirements.of(new UnitName(name), file).refusal().stream()
                .map(reason -> "refused: " + reason)
                .toList();
    }

    private Cluster cluster() {
        return new Cluster(List.copyOf(machines.values()), List.copyOf(units.values()));
    }

    private List<String> move(MovePlan plan) {
        List<String> answers = new ArrayList<>();
        for (MovePlan.Move move : plan.moves()) {
            units.computeIfPresent(
                    move.unit(), (name, unit) -> new ScheduledUnit(name, unit.file(), unit.desired(), move.to()));
            answers.add("move %s %s %s: %s".formatted(move.unit(), move.from(), move.to(), move.reason()));
        }
        plan.staying().forEach((unit, reason) -> answers.add("stay " + unit + ": " + reason));
        return answers;
    }

    private List<String> engine() {
        EnginePlan plan = EnginePlanner.plan(cluster());
        List<String> answers = new ArrayList<>();
        for (EngineTask task : plan.tasks()) {
            String verb =
                    switch (task) {
                        case EngineTask.Unplace _ -> "unplace";
                        case EngineTask.Place _ -> "place";
                    };
            String machine = task instanceof EngineTask.Place ? task.machine() : null;
            units.computeIfPresent(
                    task.unit(), (name, unit) -> new ScheduledUnit(name, unit.file(), unit.desired(), machine));
            answers.add("%s %s %s: %s".formatted(verb, task.unit(), task.machine(), task.reason()));
        }
        plan.waiting().forEach((unit, reason) -> answers.add("wait " + unit + ": " + reason));
        return answers;
    }

    private List<String> agent(Machine here) {
        SortedMap<String, LocalUnit> local = present.computeIfAbsent(here.id(), _ -> new TreeMap<>());
        return AgentPlanner.plan(here, units.values(), List.copyOf(local.values())).stream()
                .map(task -> run(task, local))
                .toList();
    }

    private static String run(AgentTask task, SortedMap<String, LocalUnit> local) {
        return switch (task) {
            case AgentTask.Unload(String unit, String reason) -> {
                local.remove(unit);
                yield "unload " + unit + ": " + reason;
            }
            case AgentTask.Load(String unit, String hash) -> {
                local.put(unit, new LocalUnit(unit, hash, TargetState.LOADED));
                yield "load " + unit;
            }
            case AgentTask.Reload() -> "reload";
            case AgentTask.Stop(String unit) -> {
                local.computeIfPresent(unit, (_, old) -> new LocalUnit(unit, old.hash(), TargetState.LOADED));
                yield "stop " + unit;
            }
            case AgentTask.Start(String unit) -> {
                local.computeIfPresent(unit, (_, old) -> new LocalUnit(unit, old.hash(), TargetState.LAUNCHED));
                yield "start " + unit;
            }
        };
    }
}
