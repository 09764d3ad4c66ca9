package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;

/// The responses of a member that counts for no majority. They acknowledge only what is committed without it,
/// and confirm no leader for reads. For the engine's thread.
final class UncountedResponses {
    private final EngineNode node;
    private long acknowledged;

    UncountedResponses(EngineNode node) {
        this.node = node;
    }

    /// The response to send instead of the engine's.
    RaftMessage instead(RaftMessage response) {
        return switch (response) {
            case AppendEntriesSuccessResponse success -> onlyCommitted(success);
            case AppendEntriesFailureResponse failure -> withoutConfirming(failure);
            case InstallSnapshotResponse wanted -> withoutConfirming(wanted);
            default -> response;
        };
    }

    // A response that brings nothing new leaves the leader's pause between two requests in place. Otherwise
    // the leader would ask again at once, for the confirmation of a read.
    private RaftMessage onlyCommitted(AppendEntriesSuccessResponse response) {
        long index = Math.min(response.getLastLogIndex(), node.commitIndex());
        boolean news = index > acknowledged;
        acknowledged = index;
        return node.models()
                .createAppendEntriesSuccessResponseBuilder()
                .setGroupId(response.getGroupId())
                .setSender(response.getSender())
                .setTerm(response.getTerm())
                .setLastLogIndex(index)
                .setQuerySequenceNumber(0)
                .setFlowControlSequenceNumber(news ? response.getFlowControlSequenceNumber() : 0)
                .build();
    }

    private RaftMessage withoutConfirming(AppendEntriesFailureResponse response) {
        return node.models()
                .createAppendEntriesFailureResponseBuilder()
                .setGroupId(response.getGroupId())
                .setSender(response.getSender())
                .setTerm(response.getTerm())
                .setExpectedNextIndex(response.getExpectedNextIndex())
                .setQuerySequenceNumber(0)
                .setFlowControlSequenceNumber(response.getFlowControlSequenceNumber())
                .build();
    }

    private RaftMessage withoutConfirming(InstallSnapshotResponse response) {
        return node.models()
                .createInstallSnapshotResponseBuilder()
                .setGroupId(response.getGroupId())
                .setSender(response.getSender())
                .setTerm(response.getTerm())
                .setSnapshotIndex(response.getSnapshotIndex())
                .setRequestedSnapshotChunkIndex(response.getRequestedSnapshotChunkIndex())
                .setQuerySequenceNumber(0)
                .setFlowControlSequenceNumber(response.getFlowControlSequenceNumber())
                .build();
    }
}
