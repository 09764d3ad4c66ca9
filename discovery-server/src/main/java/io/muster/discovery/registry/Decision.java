package io.muster.discovery.registry;

import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.member.token.TokenValue;

/// The decision about a client's change below the registry.
sealed interface Decision {
    /// Pass the change on: the keyspace decides.
    record Forward() implements Decision {}

    /// Reject the change: it would break the cluster's bootstrap.
    record Reject(Failure failure) implements Decision {}

    /// Change nothing: the node already holds this value. Writing it again would wake the nodes that wait, and
    /// they take every event for a new member.
    record Unchanged(Event event) implements Decision {}

    /// Store nothing: the cluster is complete and this registration is surplus; see [LateRegistration].
    record TooLate(String value) implements Decision {}

    /// Store a new registration.
    ///
    /// @param id the key's name below the token
    record Register(String id, String value) implements Decision {}

    /// Store a text of the running cluster, unless another one comes first.
    record Publish(TokenValue before, String value) implements Decision {}

    /// Create a token that its founder names, as in private discovery.
    record CreateToken(ClusterSize size) implements Decision {}
}
