package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.storage.Storage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The rule that members elect their first leader unanimously when they start on data that was made for them,
/// from a backup or from the files of another etcd.
///
/// These may be of different age on each machine. A majority could elect a leader without entries that were
/// acknowledged and that only another member still has. So a member waits until all have agreed that no log is
/// more advanced. If one of them does not answer for [#PATIENCE_NANOS], a majority is enough.
///
/// For the engine's thread.
final class FirstElection {
    static final long PATIENCE_NANOS = 10_000_000_000L;

    private final EngineNode node;
    private final LongSupplier nanoTime;
    private final long start;
    private final Map<RaftEndpoint, RaftMessage> granted = new HashMap<>();
    private boolean isOver;

    FirstElection(EngineNode node, Storage.Recovered recovered, LongSupplier nanoTime) {
        this.node = node;
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
        // A member that has run has noted what was committed.
        this.isOver = recovered.snapshot().isEmpty() || recovered.committed() > 0;
    }

    /// Passes a message to `engine`, unless it is a pre-vote that has to wait for others.
    void hear(RaftMessage message, Consumer<RaftMessage> engine) {
        isOver |= message instanceof AppendEntriesRequest
                || message instanceof InstallSnapshotRequest
                || nanoTime.getAsLong() - start > PATIENCE_NANOS;
        if (isOver || !(message instanceof PreVoteResponse response && response.isGranted())) {
            engine.accept(message);
            return;
        }
        granted.put(response.getSender(), response);
        if (granted.keySet().containsAll(AbsentVoter.without(node.otherVoters()))) {
            isOver = true;
            granted.values().forEach(engine);
        }
    }
}
