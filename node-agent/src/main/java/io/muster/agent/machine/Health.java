package io.muster.agent.machine;

/// Whether something is in the state that the user-data requests.
public sealed interface Health {
    record Good() implements Health {}

    /// It is, but the user should know something about it.
    record Noted(String what) implements Health {}

    /// It can still reach that state without help.
    record Waiting(String why) implements Health {}

    record Bad(String why) implements Health {}
}
