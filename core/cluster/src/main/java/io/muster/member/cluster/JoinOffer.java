package io.muster.member.cluster;

import io.muster.keyspace.membership.Admission;

/// What [JoinRules] offer to a server that wants to join.
public sealed interface JoinOffer {
    /// It may join.
    ///
    /// @param suspect the member that the server must find unreachable too; 0 for none
    record Open(Admission admission, long suspect) implements JoinOffer {}

    /// It must wait for another join.
    record Busy(String reason) implements JoinOffer {}

    /// Members are in the way until an operator acts.
    record Conflict(String reason) implements JoinOffer {}

    /// The cluster needs no further member now.
    record Full(String reason) implements JoinOffer {}
}
