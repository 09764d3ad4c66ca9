package io.muster.agent;

import io.muster.agent.datasource.FetchFailed;
import io.muster.agent.datasource.KeyServers;
import io.muster.agent.machine.Machine;
import io.muster.agent.machine.StepFailed;
import io.muster.agent.machine.StepResult;
import io.muster.cloudconfig.KeySource;
import io.muster.cloudconfig.plan.MachineState;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A machine that fetches imported keys. When a fetch fails, the keys of the last import stay.
record KeyImporter(Machine machine, KeyServers servers) implements Machine {
    @Override
    public MachineState state() throws IOException {
        return machine.state();
    }

    @Override
    public Optional<String> obstacle(Plan plan) throws IOException {
        return machine.obstacle(plan);
    }

    @Override
    public StepResult perform(Step step) throws StepFailed {
        if (!(step instanceof Step.ImportKeys(String user, KeySource source, String reason))) {
            return machine.perform(step);
        }
        try {
            List<String> keys = servers.fetch(source);
            // an empty list is written too: it revokes the earlier keys
            StepResult result = machine.perform(new Step.AuthorizeKeys(user, source.keyName(user), keys, reason));
            return keys.isEmpty() ? new StepResult.Failed("the source lists no keys; add one there") : result;
        } catch (FetchFailed e) {
            return new StepResult.Failed("keys not fetched: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new StepResult.Failed("keys not fetched: interrupted");
        }
    }
}
