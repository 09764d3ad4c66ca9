package io.muster.agent;

import io.muster.agent.machine.Machine;
import io.muster.agent.machine.StepFailed;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One run of a plan on a machine: every step with its result.
///
/// @param failure the reason why the run ended early
record PlanRun(List<StepReport> steps, Optional<String> failure) {
    PlanRun {
        steps = List.copyOf(steps);
    }

    /// Performs a plan, unless an obstacle is known before its first step.
    ///
    /// @param onStep is called after each step
    /// @throws CommandFailed when there is an obstacle
    static PlanRun perform(Plan plan, Machine machine, Consumer<StepReport> onStep) throws CommandFailed, IOException {
        Optional<String> obstacle = machine.obstacle(plan);
        if (obstacle.isPresent()) {
            throw new CommandFailed(obstacle.get() + "; nothing was changed");
        }
        return perform(plan, obstacle, machine, onStep);
    }

    /// Performs a plan on a machine that boots unattended. With an obstacle, only accounts and keys are made, so
    /// that an administrator can log in.
    ///
    /// @param known an obstacle that is known already
    /// @throws CommandFailed when there is an obstacle and the plan has no accounts or keys
    static PlanRun performUnattended(Plan plan, Optional<String> known, Machine machine, Consumer<StepReport> onStep)
            throws CommandFailed, IOException {
        Optional<String> obstacle = known.isPresent() ? known : machine.obstacle(plan);
        if (obstacle.isPresent() && plan.steps().stream().noneMatch(PlanRun::givesAccess)) {
            throw new CommandFailed(obstacle.get() + "; nothing was changed");
        }
        return perform(plan, obstacle, machine, onStep);
    }

    /// After the first failure only accounts and keys are still made. Completed steps are not undone.
    private static PlanRun perform(Plan plan, Optional<String> obstacle, Machine machine, Consumer<StepReport> onStep) {
        List<StepReport> steps = new ArrayList<>();
        Optional<String> failure = obstacle;
        for (Step step : plan.steps()) {
            StepReport report;
            if (failure.isPresent() && !givesAccess(step)) {
                report = StepReport.of(step, StepReport.Result.NOT_REACHED, "");
            } else {
                try {
                    report = StepReport.of(step, machine.perform(step));
                } catch (StepFailed e) {
                    report = StepReport.of(step, StepReport.Result.FAILED, String.valueOf(e.getMessage()));
                    failure = failure.or(() -> Optional.ofNullable(e.getMessage()));
                }
            }
            steps.add(report);
            onStep.accept(report);
        }
        return new PlanRun(steps, failure);
    }

    private static boolean givesAccess(Step step) {
        return step instanceof Step.AddUser
                || step instanceof Step.SetPassword
                || step instanceof Step.AuthorizeKeys
                || step instanceof Step.ImportKeys
                || step instanceof Step.GrantSudo;
    }

    /// Why the run ended early, or else the first step that was impossible.
    Optional<String> firstFailure() {
        return failure.or(() -> steps.stream()
                .filter(step -> step.is(StepReport.Result.FAILED))
                .map(StepReport::problem)
                .findFirst());
    }

    /// Fails the command when a step was impossible.
    void requireSuccess() throws CommandFailed {
        if (firstFailure().isPresent()) {
            throw new CommandFailed(firstFailure().get() + "; the steps above are not undone");
        }
    }
}
