package io.muster.agent.machine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A system whose programs are only recorded. Its units are those that the test adds.
public final class FakeCommandRunner implements CommandRunner {
    private final List<String> commands = new ArrayList<>();
    private final Map<String, String> active = new HashMap<>();
    private final Map<String, String> failing = new HashMap<>();
    private final Map<String, String> after = new HashMap<>();

    /// Adds a unit, `active` or `inactive`.
    public FakeCommandRunner unit(String name, String state) {
        active.put(name, state);
        return this;
    }

    /// Orders a unit after another.
    public FakeCommandRunner order(String name, String before) {
        after.put(name, before);
        return this;
    }

    /// Makes commands with this beginning fail with this output.
    public FakeCommandRunner failing(String beginning, String output) {
        failing.put(beginning, output);
        return this;
    }

    /// The commands since the last call.
    public List<String> drain() {
        List<String> drained = List.copyOf(commands);
        commands.clear();
        return drained;
    }

    @Override
    public Result run(String input, List<String> command) {
        String line = String.join(" ", command) + (input.isEmpty() ? "" : " < " + input.strip());
        commands.add(line);
        for (Map.Entry<String, String> each : failing.entrySet()) {
            if (line.startsWith(each.getKey())) {
                return new Result(1, each.getValue());
            }
        }
        if (command.getFirst().equals("systemctl")) {
            String verb = command.stream()
                    .skip(1)
                    .filter(word -> !word.startsWith("-"))
                    .findFirst()
                    .orElse("");
            if (verb.equals("start") || verb.equals("restart")) {
                active.replace(command.getLast(), command.contains("--no-block") ? "activating" : "active");
            } else if (verb.equals("stop")) {
                active.replace(command.getLast(), "inactive");
            }
        }
        return new Result(0, "");
    }

    @Override
    public Result query(List<String> command) {
        if (command.contains("is-enabled") || failing.containsKey(String.join(" ", command))) {
            return new Result(1, "");
        }
        if (command.contains("--property=After")) {
            return new Result(0, "After=sysinit.target " + after.getOrDefault(command.getLast(), "basic.target"));
        }
        if (command.contains("list-jobs")) {
            return new Result(
                    0,
                    active.entrySet().stream()
                            .filter(unit -> unit.getValue().equals("activating"))
                            .map(unit -> "7 " + unit.getKey() + " start running\n")
                            .collect(Collectors.joining()));
        }
        String state = active.get(command.getLast());
        return new Result(
                0,
                "LoadState=%s\nActiveState=%s\nJob=%s"
                        .formatted(
                                state == null ? "not-found" : "loaded",
                                state == null ? "inactive" : state,
                                "activating".equals(state) ? "7" : ""));
    }

    @Override
    public boolean isLive() {
        return true;
    }
}
