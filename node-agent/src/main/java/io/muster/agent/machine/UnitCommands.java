package io.muster.agent.machine;

import io.muster.agent.machine.CommandRunner.Result;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.UnitCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Sends the unit commands of one run in order, each after the job of the previous one has ended.
///
/// From the first job that a boot must not wait for, commands are queued for [BackgroundCommands].
final class UnitCommands {
    /// Enabled members wait for muster-boot.service, and a slow unit may in turn be polling for a member.
    private static final Duration BOOT_WAIT_LIMIT = Duration.ofSeconds(90);

    private final Root root;
    private final CommandRunner host;
    private final Systemctl systemd;
    private final JobGraph graph;
    private Duration waited = Duration.ZERO;
    private boolean queuing;

    UnitCommands(Root root, CommandRunner host) {
        this.root = root;
        this.host = host;
        this.systemd = new Systemctl(host);
        this.graph = new JobGraph(systemd);
    }

    /// @param changed whether the run has changed anything so far
    StepResult perform(Step.CommandUnit step, boolean changed) throws IOException {
        try {
            StepResult result = queuing ? new StepResult.Queued() : send(step, changed);
            queuing = result instanceof StepResult.Pending || result instanceof StepResult.Queued;
            return result;
        } catch (StepFailed e) {
            return new StepResult.Failed(String.valueOf(e.getMessage()));
        }
    }

    private StepResult send(Step.CommandUnit step, boolean changed) throws IOException, StepFailed {
        Optional<StepResult> known = resultWithoutJob(step, changed);
        if (known.isPresent() || !host.isLive()) {
            return known.orElseGet(StepResult.Done::new);
        }
        if (step.command() == UnitCommand.STOP) {
            return result(systemd.command(step.command(), step.unit()));
        }
        if (JobGraph.MEMBERS.contains(step.unit())) {
            Result response = systemd.enqueue(step.command(), step.unit());
            return response.ok() && systemd.state(step.unit()).hasJob() ? new StepResult.Pending() : result(response);
        }
        return graph.mayBlock(step.unit()) ? new StepResult.Queued() : sendAndWatch(step);
    }

    /// The result of a command that is unnecessary or impossible.
    Optional<StepResult> resultWithoutJob(Step.CommandUnit step, boolean changed) throws IOException, StepFailed {
        UnitState state = systemd.state(step.unit());
        boolean needed =
                switch (step.command()) {
                    case START -> !state.isUp() || (state.hasJob() && host.isLive());
                    case STOP -> state.isUp() || state.hasJob();
                    case RESTART, RELOAD_OR_RESTART -> changed || !state.isUp();
                    case RELOAD -> changed;
                    case TRY_RESTART, RELOAD_OR_TRY_RESTART -> changed && state.isUp();
                };
        if (!needed) {
            return Optional.of(new StepResult.Unchanged());
        }
        // a dry run has not placed its units, so systemd does not know them
        if (state.isMissing() && !state.isUp() && (host.isLive() || !UnitLoadPath.has(root, step.unit()))) {
            return Optional.of(missing(step.unit(), step.reason()));
        }
        return Optional.empty();
    }

    static StepResult missing(String unit, String reason) {
        return reason.startsWith("coreos.update")
                ? new StepResult.Skipped("there is no " + unit + " on this machine")
                : new StepResult.Failed(
                        "there is no unit file %s; install it, give it content or correct its name".formatted(unit));
    }

    /// Waits for a job, but not for one that blocks in a way that no dependency shows, as `systemctl start etcd2` in a
    /// script does.
    private StepResult sendAndWatch(Step.CommandUnit step) throws IOException, StepFailed {
        Set<String> jobs = systemd.unitsWithJobs();
        if (!jobs.contains("muster-boot.service")) {
            return result(systemd.command(step.command(), step.unit()));
        }
        FutureTask<Result> job = new FutureTask<>(() -> systemd.command(step.command(), step.unit()));
        Thread.ofPlatform().daemon().name("systemctl").start(job);
        while (true) {
            try {
                return result(job.get(1, TimeUnit.SECONDS));
            } catch (TimeoutException e) {
                waited = waited.plusSeconds(1);
                if ((waited.compareTo(BOOT_WAIT_LIMIT) >= 0 || graph.hasNewBlockedJob(jobs))
                        && systemd.state(step.unit()).hasJob()) {
                    return new StepResult.Pending();
                }
            } catch (ExecutionException e) {
                throw new IOException(e.getMessage(), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for " + step.unit(), e);
            }
        }
    }

    static StepResult result(Result response) {
        return response.ok()
                ? new StepResult.Done()
                : new StepResult.JobFailed(response.output().replace('\n', ' '));
    }
}
