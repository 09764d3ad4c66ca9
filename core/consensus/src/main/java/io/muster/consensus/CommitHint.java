package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.RaftMessage;

/// A rejected append request, with the follower's commit index. The two logs match up to that index, so a leader
/// need not search its log on disk for that place. A version 1 build neither sends nor reads the index.
record CommitHint(AppendEntriesFailureResponse response, long committed) implements AppendEntriesFailureResponse {
    private static final long serialVersionUID = 1L;

    /// Adds the index to a rejection, and returns any other message as it is.
    static RaftMessage addTo(RaftMessage message, long committed) {
        return message instanceof AppendEntriesFailureResponse response ? new CommitHint(response, committed) : message;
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
