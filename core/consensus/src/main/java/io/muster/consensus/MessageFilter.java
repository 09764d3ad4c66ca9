package io.muster.consensus;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;

/// The filter in front of the engine. It holds back messages that the engine would misinterpret. For the
/// engine's thread.
final class MessageFilter {
    private final EngineNode node;
    private final DiskSpaceGate spaceGate;
    private final CommittedEntries committed;
    // The last index of the append request that the engine is handling.
    private long requestEnd;

    MessageFilter(EngineNode node, EngineStore store, DiskSpaceGate spaceGate) {
        this.node = node;
        this.spaceGate = spaceGate;
        this.committed = new CommittedEntries(node, store);
    }

    void handle(RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            committed.check(request);
            if (spaceGate.admits(request)) {
                requestEnd =
                        request.getPreviousLogIndex() + request.getLogEntries().size();
                node.handle(request);
            } else {
                takeForHeartbeat(request);
            }
        } else if (!isStale(message, node.term())) {
            learnTerm(message, node);
            node.handle(message);
        }
    }

    /// Passes on a request without its entries.
    void takeForHeartbeat(AppendEntriesRequest request) {
        requestEnd = 0;
        spaceGate.takeForASignOfLife(request);
    }

    /// The message to send instead of the engine's: it acknowledges nothing beyond the end of the request.
    ///
    /// The engine acknowledges its commit index if a request begins before it. A leader that has lost committed
    /// entries would count that for its own entries, which [CommittedEntries] has never compared.
    RaftMessage limited(RaftMessage message) {
        if (!(message instanceof AppendEntriesSuccessResponse response) || response.getLastLogIndex() <= requestEnd) {
            return message;
        }
        return node.models()
                .createAppendEntriesSuccessResponseBuilder()
                .setGroupId(response.getGroupId())
                .setSender(response.getSender())
                .setTerm(response.getTerm())
                .setLastLogIndex(requestEnd)
                .setQuerySequenceNumber(response.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(response.getFlowControlSequenceNumber())
                .build();
    }

    /// Takes over a newer term from a refused pre-vote, which the engine ignores. If this member has the
    /// longest log, the others would refuse it for its term forever, and it would refuse them for their logs.
    static void learnTerm(RaftMessage message, EngineNode node) {
        if (message instanceof PreVoteResponse response
                && !response.isGranted()
                && response.getTerm() > node.term() + 1) {
            node.follow(response.getTerm());
        }
    }

    /// Whether a message grants a pre-vote for a term that has begun. The engine would count it for the next one.
    static boolean isStale(RaftMessage message, int term) {
        return message instanceof PreVoteResponse preVote && preVote.isGranted() && preVote.getTerm() <= term;
    }
}
