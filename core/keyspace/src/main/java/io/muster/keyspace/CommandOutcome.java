package io.muster.keyspace;

/// The outcome of any command: about keys, users and roles, members, or v3. Each can be a [Failure].
public sealed interface CommandOutcome permits Outcome, AccessOutcome, MembershipOutcome, V3Outcome {
    /// The store index at the time of the outcome, the `X-Etcd-Index` of the response.
    long index();
}
