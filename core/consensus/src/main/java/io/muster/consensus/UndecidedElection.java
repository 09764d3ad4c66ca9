package io.muster.consensus;

/// The repair of what the engine does after an election without a winner.
///
/// MicroRaft calls another election at once, in the next term. A candidate that cannot reach the present
/// leader does so forever. As soon as the two meet, its newer term deposes the leader, and it may have called
/// two more elections before the others have elected the next one. So this candidate first asks for pre-votes
/// again. The other members refuse them as long as they have a leader.
final class UndecidedElection {
    private UndecidedElection() {}

    /// The task to run instead of a delayed task of the engine's.
    static Runnable instead(Runnable task, EngineNode node) {
        return EngineNode.endsElection(task) ? () -> returnToPreVote(node) : task;
    }

    private static void returnToPreVote(EngineNode node) {
        if (node.isCandidate()) {
            node.follow(node.term());
            node.runPreVote();
        }
    }
}
