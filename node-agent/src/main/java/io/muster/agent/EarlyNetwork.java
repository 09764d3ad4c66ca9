package io.muster.agent;

import io.muster.agent.machine.Machine;
import io.muster.cloudconfig.CloudConfig;
import io.muster.cloudconfig.CloudConfigParser;
import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.plan.NetworkSetup;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Planner;
import io.muster.cloudconfig.rules.Deployment;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/// The network units that a boot applies ahead of its plan, because they may configure the chosen private network.
///
/// @param converted from the platform's network configuration
record EarlyNetwork(UserData data, Scope scope, NetworkSetup converted) {
    static final EarlyNetwork NONE = new EarlyNetwork(new UserData.Nothing(), Scope.ALL, NetworkSetup.NONE);

    private static final Addresses ANY = new Addresses("192.0.2.1", "192.0.2.1", "2001:db8::1", "2001:db8::1");

    /// A failure is left to the plan, which repeats these steps and reports them.
    void start(TargetSystem target, PrintWriter err) throws IOException {
        // a unit with a placeholder has to wait for the addresses
        List<CloudConfig.Unit> units =
                units(Addresses.NONE).stream().filter(units(ANY)::contains).toList();
        if ((units.isEmpty() && converted.files().isEmpty())
                || CloudConfigParser.check(data, scope, Deployment.UNKNOWN).hasErrors()) {
            return;
        }
        CloudConfig config =
                new CloudConfig(null, List.of(), false, List.of(), List.of(), Map.of(), null, null, units, null);
        try {
            Machine machine = target.machine();
            Plan plan = Planner.plan(config, machine.state(), Addresses.NONE, "", converted);
            PlanRun.perform(plan, machine, err::println);
        } catch (CommandFailed e) {
            err.println("the network units cannot be applied: " + e.getMessage());
        }
    }

    private List<CloudConfig.Unit> units(Addresses addresses) {
        return CloudConfigParser.parseLeniently(data, scope, addresses).config().units();
    }
}
