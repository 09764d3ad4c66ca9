package io.muster.consensus;

import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.NotLeaderException;

/// Appends proposed batches to the leader's log, if there is room for them. For the engine's thread.
final class LeaderAppends {
    private final EngineNode node;
    private final EngineThread thread;
    private final Replica replica;
    private final UnappliedEntries unapplied;
    private final DiskSpaceGate spaceGate;

    LeaderAppends(
            EngineNode node,
            EngineThread thread,
            Replica replica,
            UnappliedEntries unapplied,
            DiskSpaceGate spaceGate) {
        this.node = node;
        this.thread = thread;
        this.replica = replica;
        this.unapplied = unapplied;
        this.spaceGate = spaceGate;
    }

    /// @param refused called when the log certainly does not contain the batch
    void propose(Operation.Batch batch, Runnable refused) {
        if (spaceGate.admits(batch) && !replica.isBacklogged()) {
            thread.withoutQueueing(() -> replicate(batch, refused));
        } else {
            refused.run();
        }
    }

    private void replicate(Operation.Batch batch, Runnable refused) {
        var _ = node.node()
                .replicate(batch.at(replica.stamp(unapplied::setClock)))
                .whenComplete((_, fault) -> {
                    // The engine throws these two before it touches the log. After any other exception, the
                    // outcome is unknown.
                    if (fault instanceof NotLeaderException || fault instanceof CannotReplicateException) {
                        refused.run();
                    }
                });
    }
}
