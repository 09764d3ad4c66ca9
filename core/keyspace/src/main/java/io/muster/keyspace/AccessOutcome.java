package io.muster.keyspace;

import io.muster.keyspace.access.AccessVerdict;

/// The outcome of a change of users, roles or access control.
///
/// @param index the store index at the time of the decision
public record AccessOutcome(AccessVerdict verdict, long index) implements CommandOutcome {}
