package io.muster.consensus;

import io.microraft.model.message.AppendEntriesRequest;

/// Keeps a follower's commit index from going back.
///
/// If the leader's commit index is higher than a follower's, MicroRaft 0.7 sets the follower's to the end of the
/// request, even if that is lower. Such a request follows late rejections that were meant for an earlier term.
final class RisingCommit {
    private RisingCommit() {}

    /// The request to pass to the engine.
    static AppendEntriesRequest instead(AppendEntriesRequest request, EngineNode node) {
        long end = request.getPreviousLogIndex() + request.getLogEntries().size();
        if (end >= node.commitIndex() || request.getCommitIndex() <= node.commitIndex()) {
            return request;
        }
        return node.models()
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setPreviousLogTerm(request.getPreviousLogTerm())
                .setPreviousLogIndex(request.getPreviousLogIndex())
                .setCommitIndex(node.commitIndex())
                .setLogEntries(request.getLogEntries())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build();
    }
}
