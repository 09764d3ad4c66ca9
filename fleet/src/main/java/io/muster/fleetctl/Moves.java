package io.muster.fleetctl;

import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.MovePlan;
import io.muster.fleet.plan.ScheduledUnit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Carries out a plan of moves.
final class Moves {
    private final Session session;
    private final MovePlan plan;
    private final Map<String, MovePlan.Move> open = new HashMap<>();
    private final List<MovePlan.Move> done = new ArrayList<>();
    private final Map<String, List<String>> peers = new HashMap<>();

    Moves(Session session, Cluster cluster, MovePlan plan) {
        this.session = session;
        this.plan = plan;
        plan.moves().forEach(move -> open.put(move.unit(), move));
        for (ScheduledUnit unit : cluster.units()) {
            peers.put(unit.name(), unit.requirements().peers());
        }
    }

    /// Moves all units before it waits for any, because some must be together.
    void run() throws IOException, CommandFailure, InterruptedException {
        Waiting waiting = new Waiting(session);
        for (MovePlan.Move move : plan.moves()) {
            move(move.unit());
        }
        if (!session.line().isSet(Options.NO_BLOCK)) {
            for (MovePlan.Move move : done) {
                waiting.untilMoved(move.unit(), move.from());
            }
        }
    }

    /// Moves a unit after those it must be with: an engine that looks in between then sends it after them. The
    /// other way round it would look for a new machine for all of them.
    private void move(String unit) throws IOException, CommandFailure {
        MovePlan.Move move = open.remove(unit);
        if (move != null) {
            for (String peer : peers.getOrDefault(unit, List.of())) {
                move(peer);
            }
            if (session.fleet().move(unit, move.from(), move.to()) || hasFollowed(move)) {
                done.add(move);
            } else {
                session.err().println(unit + " has not moved: the cluster has changed since the plan was made");
            }
        }
    }

    /// Whether the engine has already sent a unit after the one it must be with.
    private boolean hasFollowed(MovePlan.Move move) throws IOException, CommandFailure {
        return !peers.getOrDefault(move.unit(), List.of()).isEmpty()
                && session.fleet()
                        .unit(move.unit())
                        .filter(unit -> !unit.isOn(move.from()))
                        .isPresent();
    }
}
