package io.muster.fleetctl;

import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.plan.MovePlan;
import io.muster.fleet.plan.MovePlanner;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The verbs that move units to other machines, which the engine never does by itself.
final class MoveVerbs {
    private MoveVerbs() {}

    static int drain(Session session) throws IOException, CommandFailure, InterruptedException {
        Machine machine = given(session, session.fleet().machines());
        String place = MachineNames.place(machine, false);
        if (session.line().isSet(Options.DRY_RUN)) {
            Cluster cluster = session.fleet().cluster();
            show(session, cluster, MovePlanner.drain(cluster, machine.id()));
            return 0;
        }
        // first, so that all units are seen that it will ever have
        session.fleet().close(machine.id());
        session.err()
                .println(place + " gets no new units from now on. To open it again: fleetctl uncordon "
                        + MachineNames.brief(machine.id()));
        Cluster cluster = session.fleet().cluster();
        MovePlan plan = MovePlanner.drain(cluster, machine.id());
        show(session, cluster, plan);
        while (!plan.moves().isEmpty()) {
            new Moves(session, cluster, plan).run();
            // others may have closed a machine meanwhile, or started units
            cluster = session.fleet().cluster();
            MovePlan rest = MovePlanner.drain(cluster, machine.id());
            if (!rest.moves().isEmpty()
                    || !rest.staying().keySet().equals(plan.staying().keySet())) {
                show(session, cluster, rest);
            }
            plan = rest;
        }
        if (!plan.staying().isEmpty()) {
            throw new CommandFailure("Units stay on " + place + ": see above");
        }
        return 0;
    }

    static int uncordon(Session session) throws IOException, CommandFailure {
        Machine machine = given(session, session.fleet().machines());
        session.fleet().open(machine.id());
        session.out().println(MachineNames.place(machine, false) + " is open to new units");
        return 0;
    }

    static int rebalance(Session session) throws IOException, CommandFailure, InterruptedException {
        Cluster cluster = session.fleet().cluster();
        MovePlan plan = MovePlanner.rebalance(cluster);
        show(session, cluster, plan);
        if (!session.line().isSet(Options.DRY_RUN)) {
            new Moves(session, cluster, plan).run();
        }
        return 0;
    }

    private static Machine given(Session session, List<Machine> machines) throws CommandFailure {
        List<String> words = session.line().words();
        if (words.size() != 1) {
            throw new CommandFailure("Provide one machine");
        }
        return MachineNames.beginningWith(machines, words.getFirst())
                .orElseThrow(() -> new CommandFailure("Unable to proceed: could not find matching machine"));
    }

    private static void show(Session session, Cluster cluster, MovePlan plan) {
        Table table = new Table();
        if (!session.line().isSet(Options.NO_LEGEND)) {
            table.add(List.of("UNIT", "FROM", "TO"));
        }
        for (MovePlan.Move move : plan.moves()) {
            table.add(List.of(
                    move.unit(),
                    MachineNames.place(cluster.machines(), move.from(), false),
                    MachineNames.place(cluster.machines(), move.to(), false)));
        }
        session.out().print(table.text());
        for (Map.Entry<String, String> unit : plan.staying().entrySet()) {
            session.out().println(unit.getKey() + " stays: " + unit.getValue());
        }
        session.out().flush();
    }
}
