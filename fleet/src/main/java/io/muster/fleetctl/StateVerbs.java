package io.muster.fleetctl;

import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The verbs that change what a unit shall be.
final class StateVerbs {
    private StateVerbs() {}

    static int submit(Session session) throws IOException, CommandFailure, InterruptedException {
        List<UnitArgument> given = given(session);
        if (!given.isEmpty()) {
            new Creation(session, TargetState.INACTIVE).run(given);
        }
        return 0;
    }

    static int load(Session session) throws IOException, CommandFailure, InterruptedException {
        return raise(session, TargetState.LOADED, "load");
    }

    static int start(Session session) throws IOException, CommandFailure, InterruptedException {
        return raise(session, TargetState.LAUNCHED, "start");
    }

    static int stop(Session session) throws IOException, CommandFailure, InterruptedException {
        List<StoredUnit> units = known(session);
        for (StoredUnit unit : units) {
            if (unit.desired() == TargetState.INACTIVE && !unit.isGlobal()) {
                throw new CommandFailure("Unable to stop unit " + unit.name() + " in state inactive");
            }
        }
        return units.isEmpty() ? 0 : lower(session, units, TargetState.LOADED, "stop", "stopped");
    }

    static int unload(Session session) throws IOException, CommandFailure, InterruptedException {
        List<StoredUnit> units = known(session);
        return units.isEmpty() ? 0 : lower(session, units, TargetState.INACTIVE, "unload", "unloaded");
    }

    static int destroy(Session session) throws IOException, CommandFailure, InterruptedException {
        Waiting waiting = new Waiting(session);
        List<StoredUnit> destroyed = new ArrayList<>();
        for (StoredUnit unit : known(session)) {
            if (session.fleet().destroy(unit.name())) {
                session.out().println("Destroyed " + unit.name());
                destroyed.add(unit);
            }
        }
        session.out().flush();
        if (!session.line().isSet(Options.NO_BLOCK)) {
            for (StoredUnit unit : destroyed) {
                // Nobody can wait for a machine that is gone.
                if (isOnLivingMachine(session, unit)) {
                    waiting.untilGone(unit.name());
                }
            }
        }
        return 0;
    }

    static int restart(Session session) throws IOException, CommandFailure, InterruptedException {
        Waiting waiting = new Waiting(session);
        List<UnitArgument> given = given(session);
        new Creation(session, TargetState.INACTIVE).run(given);
        for (UnitArgument argument : given) {
            String name = argument.name();
            Optional<StoredUnit> found = session.fleet().unit(name);
            if (found.isEmpty()) {
                throw new CommandFailure("Error creating units: " + argument.missing());
            }
            StoredUnit unit = found.get();
            if (unit.desired() == TargetState.INACTIVE) {
                session.err()
                        .println("Unable to restart unit " + name + " in state "
                                + unit.desired().word());
            } else if (unit.isGlobal()) {
                throw new CommandFailure("Unable to restart global unit " + name + ": stop it, then start it");
            } else {
                if (unit.desired() == TargetState.LAUNCHED) {
                    session.fleet().setDesired(name, TargetState.LOADED);
                    waiting.until(name, TargetState.LOADED);
                }
                waiting.untilStopped(name);
                session.fleet().setDesired(name, TargetState.LAUNCHED);
                waiting.until(name, TargetState.LAUNCHED);
                waiting.untilActive(List.of(name));
            }
        }
        return 0;
    }

    private static int raise(Session session, TargetState state, String verb)
            throws IOException, CommandFailure, InterruptedException {
        List<UnitArgument> given = given(session);
        if (given.isEmpty()) {
            return 0;
        }
        List<String> created = new Creation(session, state).run(given);
        List<String> changed = new ArrayList<>();
        List<StoredUnit> unchanged = new ArrayList<>();
        List<StoredUnit> global = new ArrayList<>();
        for (String name : given.stream().map(UnitArgument::name).distinct().toList()) {
            StoredUnit unit =
                    session.fleet().unit(name).orElseThrow(() -> new IOException("unable to find unit " + name));
            boolean rollsOut = unit.desired() == state && created.contains(name);
            if (unit.isGlobal() && !rollsOut) {
                global.add(unit);
            }
            if (unit.desired() == state && !created.contains(name)) {
                unchanged.add(unit);
            } else if (change(session, unit, state, verb)) {
                changed.add(name);
            }
        }
        boolean starts = state == TargetState.LAUNCHED;
        if (session.line().isSet(Options.NO_BLOCK)) {
            // A start is told twice, once for fleet and once for systemd, and scripts count on it.
            trigger(session, changed, verb);
            trigger(session, starts ? changed : List.of(), verb);
            return 0;
        }
        Waiting waiting = new Waiting(session);
        for (String name : changed) {
            waiting.until(name, state);
        }
        if (starts) {
            waiting.untilActive(changed);
            for (StoredUnit unit : unchanged) {
                checkLaunched(session, unit);
            }
            GlobalStart.check(session, global);
        }
        return 0;
    }

    /// Starting a launched unit changes nothing, which must not look like success if it has failed.
    private static void checkLaunched(Session session, StoredUnit unit) throws IOException, CommandFailure {
        for (UnitStatus status : session.fleet().states(unit.name())) {
            if (unit.isOn(status.machine())) {
                String message =
                        "Unit %1$s is already launched, but not running (%2$s). To start it again: fleetctl restart %1$s"
                                .formatted(unit.name(), status.failure().orElse("it is inactive"));
                if (status.failure().isPresent()) {
                    throw new CommandFailure(message);
                }
                if (!status.isUp()
                        && unit.current() == TargetState.LAUNCHED
                        && !unit.behavior().mayBeInactive()) {
                    session.err().println(message);
                }
            }
        }
    }

    private static int lower(Session session, List<StoredUnit> units, TargetState state, String verb, String done)
            throws IOException, CommandFailure, InterruptedException {
        List<String> changed = new ArrayList<>();
        for (StoredUnit unit : units) {
            // A unit without a machine has nothing to end.
            if ((unit.desired() != state || unit.isGlobal())
                    && change(session, unit, state, verb)
                    && unit.current() != TargetState.INACTIVE) {
                changed.add(unit.name());
            }
        }
        if (session.line().isSet(Options.NO_BLOCK)) {
            trigger(session, changed, verb);
        } else {
            Waiting waiting =
                    new Waiting(session, "Failed to " + verb + " units [" + String.join(" ", changed) + "]. err: ");
            for (String name : changed) {
                waiting.until(name, state);
            }
        }
        session.err().println("Successfully " + done + " units [" + String.join(" ", changed) + "].");
        return 0;
    }

    /// Changes the desired state.
    ///
    /// @return whether one can wait for it; a global unit has no state of its own
    private static boolean change(Session session, StoredUnit unit, TargetState state, String verb)
            throws IOException, CommandFailure {
        session.fleet().setDesired(unit.name(), state);
        if (unit.isGlobal()) {
            session.out().println("Triggered global unit " + unit.name() + " " + verb);
        }
        return !unit.isGlobal();
    }

    private static void trigger(Session session, List<String> names, String verb) {
        names.forEach(name -> session.out().println("Triggered unit " + name + " " + verb));
    }

    private static boolean isOnLivingMachine(Session session, StoredUnit unit) throws IOException, CommandFailure {
        return session.fleet().machines().stream().anyMatch(machine -> unit.isOn(machine.id()));
    }

    private static List<UnitArgument> given(Session session) {
        if (session.line().words().isEmpty()) {
            session.err().println("No units given");
        }
        return session.line().words().stream().map(UnitArgument::new).toList();
    }

    private static List<StoredUnit> known(Session session) throws IOException, CommandFailure {
        List<UnitArgument> given = given(session);
        List<StoredUnit> units = new ArrayList<>();
        for (UnitArgument argument : given) {
            session.fleet().unit(argument.name()).ifPresent(units::add);
        }
        if (units.isEmpty() && !given.isEmpty()) {
            session.err().println("Units not found in registry");
        }
        return units;
    }
}
