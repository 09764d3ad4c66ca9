package io.muster.fleet.store;

import java.util.Optional;

/// What systemd says of a unit on one machine.
///
/// @param hash the 40 digits of the unit file that the machine has
/// @param problem a failure that the states do not show, such as systemd's refusal to start the unit; empty for none
public record UnitStatus(
        String name,
        String machine,
        String hash,
        String loadState,
        String activeState,
        String subState,
        String problem) {
    /// The load state of a unit whose file could not be installed.
    public static final String NOT_FOUND = "not-found";

    public boolean isLoaded() {
        return !loadState.equals(NOT_FOUND);
    }

    /// Whether the unit is starting, running or stopping.
    public boolean isUp() {
        return !activeState.equals("inactive") && !activeState.equals("failed");
    }

    public boolean isActive() {
        return activeState.equals("active") || activeState.equals("reloading");
    }

    /// How the unit has failed, if it has.
    public Optional<String> failure() {
        if (!problem.isEmpty()) {
            return Optional.of(problem);
        }
        if (subState.startsWith("auto-restart")) {
            return Optional.of("it is failing again and again");
        }
        return activeState.equals("failed") ? Optional.of("it is failed") : Optional.empty();
    }
}
