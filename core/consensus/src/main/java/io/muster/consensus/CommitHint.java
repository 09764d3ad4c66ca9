package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.storage.LogPosition;
import java.util.List;

/// A rejected append request, with the follower's commit index and the terms of the entries after it. They
/// show the leader where the two logs match. A version 1 build neither sends nor reads them, and releases up to
/// 0.3.0 know only the index.
///
/// @param uncommitted the last entry of each term, oldest first; the newest terms may be missing
record CommitHint(AppendEntriesFailureResponse response, long committed, List<LogPosition> uncommitted)
        implements AppendEntriesFailureResponse {
    private static final long serialVersionUID = 1L;
    // Keeps the message small. Matching entries of further terms are sent again.
    private static final int MAX_TERMS = 32;

    /// Adds this member's hint to a rejection, and returns any other message as it is.
    static RaftMessage addTo(RaftMessage message, EngineNode node) {
        return message instanceof AppendEntriesFailureResponse response
                ? new CommitHint(response, node.commitIndex(), EngineLog.uncommittedTermEnds(node, MAX_TERMS))
                : message;
    }

    /// The last index at which the leader's log is known to match the follower's. Committed entries do. Two logs
    /// with entries of the same term match up to the last one that both have, because one leader wrote them.
    long lastMatch(EngineNode leader) {
        for (LogPosition end : uncommitted.reversed()) {
            long index = EngineLog.lastIndexUpTo(leader, end.term(), end.index());
            if (leader.termOf(index) == end.term()) {
                return Math.max(committed, index);
            }
        }
        return committed;
    }

    @Override
    public Object getGroupId() {
        return response.getGroupId();
    }

    @Override
    public RaftEndpoint getSender() {
        return response.getSender();
    }

    @Override
    public int getTerm() {
        return response.getTerm();
    }

    @Override
    public long getExpectedNextIndex() {
        return response.getExpectedNextIndex();
    }

    @Override
    public long getQuerySequenceNumber() {
        return response.getQuerySequenceNumber();
    }

    @Override
    public long getFlowControlSequenceNumber() {
        return response.getFlowControlSequenceNumber();
    }
}
