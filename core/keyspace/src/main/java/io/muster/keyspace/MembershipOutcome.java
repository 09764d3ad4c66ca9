package io.muster.keyspace;

import io.muster.keyspace.membership.MemberVerdict;

/// The outcome of a change of the members.
///
/// @param index the store index at the time of the decision
public record MembershipOutcome(MemberVerdict verdict, long index) implements CommandOutcome {}
