package io.muster.agent.machine;

import io.muster.agent.machine.CommandRunner.Result;
import io.muster.cloudconfig.schema.UnitCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// systemd's service manager, controlled through systemctl.
final class Systemctl {
    private final CommandRunner host;

    Systemctl(CommandRunner host) {
        this.host = host;
    }

    UnitState state(String unit) throws IOException, StepFailed {
        Map<String, String> properties = properties(
                "LoadState,ActiveState,SubState,Result,Job,NRestarts,ActiveEnterTimestampMonotonic,StatusText,MainPID",
                unit);
        long activeSince = number(properties.getOrDefault("ActiveEnterTimestampMonotonic", ""));
        return new UnitState(
                properties.getOrDefault("LoadState", ""),
                properties.getOrDefault("ActiveState", ""),
                properties.getOrDefault("SubState", ""),
                properties.getOrDefault("Result", ""),
                !properties.getOrDefault("Job", "").isEmpty(),
                number(properties.getOrDefault("NRestarts", "")),
                // On Linux, System.nanoTime reads systemd's monotonic clock.
                activeSince == 0 ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - activeSince * 1000),
                properties.getOrDefault("StatusText", ""),
                number(properties.getOrDefault("MainPID", "")));
    }

    private static long number(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    /// The units in dependency properties such as `After`.
    List<String> dependencies(String names, String unit) throws IOException, StepFailed {
        Map<String, String> properties = properties(names, unit);
        return Stream.of(names.split(","))
                .flatMap(name -> Stream.of(properties.getOrDefault(name, "").split(" ")))
                .filter(word -> !word.isEmpty())
                // systemctl quotes names that contain a backslash
                .map(word -> word.replace("\"", "").replace("\\\\", "\\"))
                .toList();
    }

    /// The units that have a waiting or running job.
    Set<String> unitsWithJobs() throws IOException {
        return host.query(List.of("systemctl", "list-jobs", "--no-legend", "--full"))
                .output()
                .lines()
                .map(line -> line.strip().split(" +", -1))
                .filter(columns -> columns.length >= 4)
                .map(columns -> columns[1])
                .collect(Collectors.toSet());
    }

    String property(String name, String unit) throws IOException, StepFailed {
        return properties(name, unit).getOrDefault(name, "");
    }

    private Map<String, String> properties(String names, String unit) throws IOException, StepFailed {
        Result answer = host.query(List.of("systemctl", "show", "--property=" + names, "--", unit));
        if (!answer.ok()) {
            throw new StepFailed("systemd does not answer for %s: %s".formatted(unit, answer.output()));
        }
        Map<String, String> properties = new HashMap<>();
        answer.output().lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) {
                properties.put(line.substring(0, equals), line.substring(equals + 1));
            }
        });
        return properties;
    }

    boolean isEnabled(String unit) throws IOException {
        return host.query(List.of("systemctl", "is-enabled", "--quiet", "--", unit))
                .ok();
    }

    void enable(String unit, boolean untilReboot) throws IOException, StepFailed {
        require(
                untilReboot
                        ? List.of("systemctl", "enable", "--runtime", "--force", "--", unit)
                        : List.of("systemctl", "enable", "--force", "--", unit));
    }

    void reload() throws IOException, StepFailed {
        require(List.of("systemctl", "daemon-reload"));
    }

    /// Runs a command and waits for its job.
    Result command(UnitCommand command, String unit) throws IOException {
        return host.run(
                "", List.of("systemctl", "--no-ask-password", "--job-mode=replace", command.toString(), "--", unit));
    }

    /// Stops a unit unless it is down, and checks that it is.
    void stop(String unit) throws IOException, StepFailed {
        UnitState before = state(unit);
        if (before.isUp() || before.hasJob()) {
            Result stopped = command(UnitCommand.STOP, unit);
            if (state(unit).isUp()) {
                throw new StepFailed(
                        "%s has not stopped: %s; see systemctl status %s".formatted(unit, stopped.output(), unit));
            }
        }
    }

    /// Creates the job of a command and returns at once.
    Result enqueue(UnitCommand command, String unit) throws IOException {
        return host.run(
                "",
                List.of(
                        "systemctl",
                        "--no-ask-password",
                        "--job-mode=replace",
                        "--no-block",
                        command.toString(),
                        "--",
                        unit));
    }

    /// Runs a program in a transient unit.
    ///
    /// @param arguments options of systemd-run, then the command line
    void run(String unit, List<String> arguments) throws IOException, StepFailed {
        require(Stream.concat(Stream.of("systemd-run", "--unit=" + unit), arguments.stream())
                .toList());
    }

    private void require(List<String> command) throws IOException, StepFailed {
        Result answer = host.run("", command);
        if (!answer.ok()) {
            throw new StepFailed("'%s' failed: %s".formatted(String.join(" ", command), answer.output()));
        }
    }
}
