package io.muster.agent;

import io.muster.agent.machine.Machine;
import io.muster.agent.machine.StepFailed;
import io.muster.agent.machine.StepResult;
import io.muster.cloudconfig.plan.MachineState;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A machine that records its steps. It fails for a hostname with a space.
final class RecordingMachine implements Machine {
    private final List<Step> steps = new ArrayList<>();

    List<Step> steps() {
        return List.copyOf(steps);
    }

    @Override
    public MachineState state() {
        return new MachineState("localhost", Set.of("core"), "0123", null, null, null, Set.of(), false);
    }

    @Override
    public Optional<String> obstacle(Plan plan) {
        return Optional.empty();
    }

    @Override
    public StepResult perform(Step step) throws StepFailed {
        if (step instanceof Step.SetHostname name && name.hostname().contains(" ")) {
            throw new StepFailed("no");
        }
        steps.add(step);
        return new StepResult.Done();
    }
}
