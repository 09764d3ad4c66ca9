package io.muster.consensus;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;

/// The messages that the engine accepts from a member.
public enum Trust {
    NONE,
    /// The member may follow, but may neither lead nor stand for election.
    RESPONSES,
    ALL;

    boolean admits(RaftMessage message) {
        return this == ALL || (this == RESPONSES && !claimsLeadership(message));
    }

    private static boolean claimsLeadership(RaftMessage message) {
        return message instanceof AppendEntriesRequest
                || message instanceof InstallSnapshotRequest
                || message instanceof PreVoteRequest
                || message instanceof VoteRequest;
    }
}
