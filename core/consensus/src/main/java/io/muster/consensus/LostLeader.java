package io.muster.consensus;

/// The repair of the engine's detection of a lost leader.
///
/// A follower that knows no leader starts a pre-vote, as every member does when it starts. If a leader of
/// the same term turns up instead, MicroRaft 0.7 does not end the pre-vote. A follower with an open
/// pre-vote never begins another one, so it calls no election when that leader falls silent. Once all
/// followers have been restarted under one leader, the group could not elect a new one.
final class LostLeader {
    private final EngineNode node;

    LostLeader(EngineNode node) {
        this.node = node;
    }

    /// Starts a pre-vote when the leader is silent and the engine would not start one. Call once per
    /// heartbeat interval, on the engine's thread.
    void tick() {
        if (node.isStuckInPreVote()) {
            node.runPreVote();
        }
    }
}
