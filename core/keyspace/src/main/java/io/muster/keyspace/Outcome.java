package io.muster.keyspace;

/// The outcome of a command or read about keys. An error of the protocol is an outcome, not an exception.
public sealed interface Outcome extends CommandOutcome permits Event, Failure {}
