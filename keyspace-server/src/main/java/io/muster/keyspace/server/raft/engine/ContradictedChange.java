package io.muster.keyspace.server.raft.engine;

import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;

/// The rollback of an uncommitted group change when a snapshot replaces it.
///
/// MicroRaft 0.7 rolls back such a change only when other entries replace it. After a snapshot, a learner
/// that the change would have promoted considers itself a voter. It may then stand for election and count
/// its own vote, and a term may get two leaders.
final class ContradictedChange {
    private ContradictedChange() {}

    /// Examines a message before the engine gets it. For the engine's thread.
    static void lookAt(RaftMessage message, EngineNode node) {
        long change = node.node().getEffectiveMembers().getLogIndex();
        if (message instanceof InstallSnapshotRequest request
                && request.getTerm() >= node.term()
                && change > node.node().getCommittedMembers().getLogIndex()
                && change > node.commitIndex()
                && change <= request.getSnapshotIndex()
                && change > request.getGroupMembersView().getLogIndex()) {
            node.truncateFrom(change);
        }
    }
}
