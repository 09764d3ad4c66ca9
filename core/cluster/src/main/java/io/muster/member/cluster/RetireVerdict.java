package io.muster.member.cluster;

/// A member's response to `node-agent retire`.
public sealed interface RetireVerdict {
    /// The Raft group has dropped the member. In a dry run: it is removed already, or has the turn.
    record Granted() implements RetireVerdict {}

    /// The leader does not admit it now, and the member still has its place.
    record Deferred(String reason) implements RetireVerdict {}

    /// Waiting does not help.
    record Impossible(String reason) implements RetireVerdict {}

    /// This member cannot decide, or does not know the outcome.
    record Undecided(String reason) implements RetireVerdict {}
}
