package io.muster.consensus;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import java.time.Clock;

/// What this member owes to those that it has granted a vote or a pre-vote. For the engine's thread.
///
/// After a vote, Raft requires to wait for the outcome of the election. MicroRaft does not wait. If it knows no
/// leader at its next heartbeat, it requests pre-votes for the next term. Other members that know no leader grant
/// them. The leader that was just elected then loses its lead, and the writes that it has accepted stay unanswered.
///
/// Members that start together request pre-votes together, and grant each other's. All would stand for election,
/// split the votes, and be without a leader for another election timeout. So a member that has granted a pre-vote to
/// one with a lower id lets that one go first, and ignores what is granted to itself. It does so once until there is a
/// leader, for the other one may reach too few.
final class GrantedVote {
    private final long self;
    private final Clock clock;
    private final long patienceMillis;
    private long givenMillis;
    private boolean letsAnotherGoFirst;
    private boolean hasLetAnotherGoFirst;

    /// @param patienceMillis how long an election may take, by `clock`
    GrantedVote(long self, Clock clock, long patienceMillis) {
        this.self = self;
        this.clock = clock;
        this.patienceMillis = patienceMillis;
        this.givenMillis = clock.millis() - patienceMillis;
    }

    /// Examines a message to another member. Returns whether to hold it back.
    boolean holdsBack(long to, RaftMessage message) {
        switch (message) {
            case VoteResponse answer when answer.isGranted() -> givenMillis = clock.millis();
            case PreVoteResponse answer
            when answer.isGranted() ->
                letsAnotherGoFirst |= Long.compareUnsigned(to, self) < 0 && !hasLetAnotherGoFirst;
            case PreVoteRequest _ -> {
                hasLetAnotherGoFirst |= letsAnotherGoFirst;
                letsAnotherGoFirst = false;
                return clock.millis() - givenMillis < patienceMillis;
            }
            default -> {}
        }
        return false;
    }

    /// Examines a message from another member. Returns whether to ignore it.
    boolean ignores(RaftMessage message) {
        if (message instanceof AppendEntriesRequest) {
            letsAnotherGoFirst = false;
            hasLetAnotherGoFirst = false;
        }
        return letsAnotherGoFirst && message instanceof PreVoteResponse answer && answer.isGranted();
    }
}
