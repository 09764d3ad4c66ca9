package io.muster.agent.machine;

import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.UnitCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Completes pending and queued unit commands in a transient unit. Nothing is ordered after that unit, so it can wait
/// for any job.
public record BackgroundCommands(Root root, CommandRunner host) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Stops the unit of an earlier run. Jobs that it has created continue.
    public void cancel(String unit) throws IOException, StepFailed {
        Systemctl systemd = new Systemctl(host);
        if (systemd.state(unit).isUp()) {
            systemd.command(UnitCommand.STOP, unit);
        }
    }

    public void launch(String unit, List<String> command) throws IOException, StepFailed {
        List<String> arguments = new ArrayList<>(List.of(
                "--description=Remaining unit commands of the user-data",
                "--collect",
                "--property=SuccessExitStatus=143"));
        arguments.addAll(command);
        new Systemctl(host).run(unit, arguments);
    }

    /// Waits for the job of a pending command. Sending the command again could run a oneshot twice.
    public StepResult await(Step.CommandUnit step) throws IOException, StepFailed, InterruptedException {
        Systemctl systemd = new Systemctl(host);
        UnitState state = systemd.state(step.unit());
        while (state.hasJob() && !state.awaitsRestart()) {
            Thread.sleep(POLL_INTERVAL);
            state = systemd.state(step.unit());
        }
        return new UnitHealth(host).of(step, new Health.Good()) instanceof Health.Bad bad
                ? new StepResult.JobFailed(bad.why())
                : new StepResult.Done();
    }

    /// Sends a queued command and waits for its job.
    ///
    /// @param changed whether the run has changed anything so far
    public StepResult send(Step.CommandUnit step, boolean changed) throws IOException, StepFailed {
        Optional<StepResult> known = new UnitCommands(root, host).resultWithoutJob(step, changed);
        return known.isPresent()
                ? known.get()
                : UnitCommands.result(new Systemctl(host).command(step.command(), step.unit()));
    }
}
