package io.muster.agent;

import io.muster.agent.machine.BackgroundCommands;
import io.muster.agent.machine.LeaveRecord;
import io.muster.agent.machine.StepFailed;
import io.muster.agent.machine.StepResult;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The part of a run that continues after the agent has exited: its pending and queued unit commands.
record BackgroundRun(TargetSystem target, InstantSource clock, PrintWriter out) {
    /// Hands the unfinished steps to `node-agent resume` in a transient unit.
    void launch(BootReport report) throws CommandFailed, IOException {
        String unit = report.backgroundUnit();
        // its own copy, because a run of another source replaces the boot report
        String file = "/run/muster/%s.json".formatted(unit);
        Path runtime = Path.of(System.getProperty("java.home"));
        String classPath = absoluteClassPath();
        // Beside the jars, not the runtime, which may be a JDK outside the distribution.
        Path archive = Path.of(classPath.split(":", -1)[0]).resolveSibling("../cds/servers.jsa");
        try {
            commands().cancel(unit);
            target.disk().writeSecret(file, Bytes.of(report.json()));
            commands()
                    .launch(
                            unit,
                            List.of(
                                    runtime.resolve("bin/java").toString(),
                                    // as in the launcher; the JVM ignores an archive that is missing
                                    "-XX:SharedArchiveFile=" + archive.normalize(),
                                    "-Xlog:aot=off",
                                    "-Xlog:cds=off",
                                    "--enable-native-access=ALL-UNNAMED",
                                    "-XX:+UseCompactObjectHeaders",
                                    "-XX:+UseSerialGC",
                                    "-XX:TieredStopAtLevel=1",
                                    "-XX:-UsePerfData",
                                    // with less, the archive's objects do not fit and the JVM exits
                                    "-Xms16m",
                                    "-cp",
                                    classPath,
                                    NodeAgent.class.getName(),
                                    "resume",
                                    "--workspace=" + target.workspace(),
                                    file));
        } catch (StepFailed e) {
            throw new CommandFailed("cannot start the remaining units: " + e.getMessage(), e);
        }
        out.println(
                "%s completes the pending and queued steps; follow it with node-agent status --wait".formatted(unit));
    }

    private static String absoluteClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
    }

    /// Completes the unfinished steps in order, and updates the boot report after each.
    void resume(BootReport report) throws IOException, InterruptedException {
        List<StepReport> steps = new ArrayList<>(report.steps());
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).unfinished()) {
                boolean changed = steps.subList(0, i).stream().anyMatch(step -> step.is(StepReport.Result.DONE));
                steps.set(i, complete(steps.get(i), changed));
                out.println(steps.get(i));
                save(report.withResults(steps, clock));
            }
        }
    }

    private StepReport complete(StepReport step, boolean changed) throws IOException, InterruptedException {
        Step.CommandUnit command = step.unitCommand().orElseThrow();
        if (new LeaveRecord(target.disk()).hasStopped(command.unit())) {
            return StepReport.of(command, new StepResult.Skipped("this machine has left its cluster"));
        }
        try {
            return StepReport.of(
                    command,
                    step.is(StepReport.Result.PENDING)
                            ? commands().await(command)
                            : commands().send(command, changed));
        } catch (StepFailed e) {
            return StepReport.of(command, new StepResult.Failed(String.valueOf(e.getMessage())));
        }
    }

    private void save(BootReport report) {
        try {
            if (target.reports()
                    .current()
                    .filter(current -> Objects.equals(current.run(), report.run()))
                    .isPresent()) {
                target.reports().save(report);
            }
        } catch (IOException e) {
            out.println("the report of this run cannot be saved: " + e.getMessage());
        }
    }

    private BackgroundCommands commands() throws IOException {
        return new BackgroundCommands(target.disk(), target.host());
    }
}
