package io.muster.fleetctl;

import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleetctl.WaitClock.Timeout;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Waits until machines have done what a verb asked for, and says so.
final class Waiting {
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration EXPLAIN = Duration.ofSeconds(8);
    // a refusal may only mean that a required unit arrives a moment later
    private static final Duration REFUSAL = Duration.ofSeconds(3);
    private static final int TIMEOUTS_WITHOUT_API = 10;

    private final Session session;
    private final Timeout end;
    private final boolean unlimited;
    private final String timeoutPrefix;
    private final Map<String, Timeout> refused = new HashMap<>();
    private final Map<String, String> places = new HashMap<>();

    /// Begins the time of `--block-attempts`, for all units together.
    Waiting(Session session) throws CommandFailure {
        this(session, "Error waiting for unit states, exit status: ");
    }

    Waiting(Session session, String timeoutPrefix) throws CommandFailure {
        this.timeoutPrefix = timeoutPrefix;
        this.session = session;
        int attempts = session.line().number(Options.BLOCK_ATTEMPTS);
        this.unlimited = attempts <= 0;
        this.end = unlimited ? () -> false : session.clock().start(ATTEMPT.multipliedBy(attempts));
    }

    /// A question to the API, which is asked until it has an answer.
    private interface Question<T> {
        Optional<T> ask() throws IOException, CommandFailure;
    }

    /// Waits for a new unit. One that replaces another must first be stopped everywhere.
    void untilKnown(String name) throws IOException, CommandFailure, InterruptedException {
        Optional<StoredUnit> unit = session.fleet().unit(name);
        if (unit.isPresent() && unit.get().isGlobal()) {
            // what it does is in the states of its machines
            tell("Unit " + name + " ");
        } else if (session.line().isSet(Options.NO_BLOCK)
                || (unit.isPresent() && unit.get().current() == TargetState.INACTIVE)) {
            tell("Unit " + name + " inactive");
        } else {
            until(name, TargetState.INACTIVE);
        }
    }

    /// Waits for a state, and prints it with the machine.
    void until(String name, TargetState state) throws IOException, CommandFailure, InterruptedException {
        String place = await(name, state.word(), () -> {
            StoredUnit unit = unit(name);
            if (unit.current() != state) {
                checkRefusal(unit);
                return Optional.empty();
            }
            return Optional.of(state == TargetState.INACTIVE ? "" : place(unit));
        });
        tell("Unit " + name + " " + state.word() + place);
    }

    /// Waits until a unit does on another machine what it did on this one, or is no more.
    void untilMoved(String name, String from) throws IOException, CommandFailure, InterruptedException {
        String moved = await(name, "moved", () -> {
            Optional<StoredUnit> unit = session.fleet().unit(name);
            if (unit.isEmpty()) {
                return Optional.of("destroyed");
            }
            boolean arrived =
                    !unit.get().isOn(from) && unit.get().current() == unit.get().desired();
            if (!arrived) {
                checkRefusal(unit.get());
            }
            return !arrived
                            || session.fleet().states(name).stream()
                                    .anyMatch(status -> status.machine().equals(from) && status.isUp())
                    ? Optional.empty()
                    : Optional.of(unit.get().desired().word() + place(unit.get()));
        });
        tell("Unit " + name + " " + moved);
    }

    private void checkRefusal(StoredUnit unit) throws IOException, CommandFailure {
        Optional<UnitStatus> status =
                unit.machine().isEmpty() || unit.desired() == TargetState.INACTIVE ? Optional.empty() : status(unit);
        String problem = status.filter(own -> own.hash().equals(unit.file().hash()))
                .map(UnitStatus::problem)
                .orElse("");
        if (problem.isEmpty()) {
            refused.remove(unit.name());
        } else if (refused.computeIfAbsent(unit.name(), _ -> session.clock().start(REFUSAL))
                        .hasPassed()
                || end.hasPassed()) {
            throw new CommandFailure("Error waiting for units: unit " + unit.name() + place(unit) + ": " + problem);
        }
    }

    /// Waits while started units are activating. A oneshot that has done its work is started, too.
    void untilActive(List<String> names) throws IOException, CommandFailure, InterruptedException {
        if (names.isEmpty()) {
            return;
        }
        for (String name : names) {
            untilActive(name, false);
        }
        // A simple service is active for a moment even if its program does not exist.
        session.clock().sleep(ATTEMPT);
        for (String name : names) {
            untilActive(name, true);
        }
    }

    private void untilActive(String name, boolean wasActive) throws IOException, CommandFailure, InterruptedException {
        // Before its machine reports, the last report may be of the time before the start.
        Timeout settled = session.clock().start(ATTEMPT);
        await(name, "active", () -> {
            StoredUnit unit = unit(name);
            Optional<UnitStatus> status = status(unit);
            String active = status.map(UnitStatus::activeState).orElse("unknown");
            Optional<String> failure = status.flatMap(UnitStatus::failure);
            boolean finished =
                    active.equals("inactive") && (wasActive || unit.behavior().mayBeInactive());
            if (failure.isEmpty()
                    && (finished || status.filter(UnitStatus::isActive).isPresent())) {
                return Optional.of(active);
            }
            boolean changing =
                    failure.isEmpty() && status.filter(UnitStatus::isUp).isPresent();
            if (!changing && (wasActive || settled.hasPassed())) {
                throw new CommandFailure("Failed to find an active unit " + name + " within " + ATTEMPT.toSeconds()
                        + "s: " + failure.orElse("it is " + active) + ". See: fleetctl status " + name);
            }
            return Optional.empty();
        });
    }

    /// Waits until systemd has ended the processes of a unit.
    void untilStopped(String name) throws IOException, CommandFailure, InterruptedException {
        await(name, "stopped", () -> switch (status(unit(name))
                .map(UnitStatus::activeState)
                .orElse("")) {
            case "active", "reloading", "activating", "deactivating" -> Optional.empty();
            default -> Optional.of(name);
        });
    }

    /// Waits until no machine reports a unit that was destroyed.
    void untilGone(String name) throws IOException, CommandFailure, InterruptedException {
        await(name, "gone", () -> session.fleet().states(name).isEmpty() ? Optional.of(name) : Optional.empty());
    }

    /// Prints a line at once, for the next wait may be long.
    private void tell(String line) {
        session.out().println(line);
        session.out().flush();
    }

    private StoredUnit unit(String name) throws IOException, CommandFailure {
        return session.fleet()
                .unit(name)
                .orElseThrow(() -> new CommandFailure("Error waiting for units: somebody has destroyed unit " + name));
    }

    private Optional<UnitStatus> status(StoredUnit unit) throws IOException, CommandFailure {
        return session.fleet().states(unit.name()).stream()
                .filter(status -> unit.isOn(status.machine()))
                .findFirst();
    }

    private String place(StoredUnit unit) throws IOException, CommandFailure {
        if (unit.machine().isEmpty()) {
            return "";
        }
        String id = unit.machine().get();
        String place = places.get(id);
        if (place == null) {
            place = " on " + MachineNames.place(session.fleet().machines(), id, false);
            places.put(id, place);
        }
        return place;
    }

    private <T> T await(String name, String state, Question<T> question)
            throws IOException, CommandFailure, InterruptedException {
        Timeout patience = patience();
        Timeout explain = session.clock().start(EXPLAIN);
        String explained = "";
        while (true) {
            try {
                Optional<T> answer = question.ask();
                if (answer.isPresent()) {
                    return answer.get();
                }
                patience = patience();
                if (unlimited && explain.hasPassed()) {
                    explain = session.clock().start(EXPLAIN);
                    explained = explain(name, explained);
                }
            } catch (FleetAway e) {
                if (patience.hasPassed()) {
                    throw e;
                }
            }
            if (end.hasPassed()) {
                String reason = "timed out waiting for unit " + name + " to report state " + state;
                throw new CommandFailure("Error waiting for units: " + reason + "\n" + timeoutPrefix + reason);
            }
            session.clock().sleep(PAUSE);
        }
    }

    /// Prints the reason for the wait if it has changed, and returns it.
    private String explain(String name, String previous) throws IOException, CommandFailure {
        Optional<StoredUnit> unit = session.fleet().unit(name);
        String reason = unit.isPresent() ? WaitReason.of(session.fleet(), unit.get()) : "it is still stopping";
        if (!reason.equals(previous)) {
            session.err().println("Waiting for unit " + name + ": " + reason);
        }
        return reason;
    }

    /// How long the API may be away. It is while its keyspace elects a leader.
    private Timeout patience() {
        return session.clock().start(session.fleet().timeout().multipliedBy(TIMEOUTS_WITHOUT_API));
    }
}
