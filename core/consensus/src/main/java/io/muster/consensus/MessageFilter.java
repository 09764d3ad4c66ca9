package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;

/// The filter in front of the engine. It holds back messages that the engine would misinterpret. For the
/// engine's thread.
final class MessageFilter {
    private final EngineNode node;
    private final DiskSpaceGate spaceGate;
    private final SnapshotBoundary boundary;
    private final CommittedEntries committed;

    MessageFilter(EngineNode node, EngineStore store, DiskSpaceGate spaceGate, SnapshotBoundary boundary) {
        this.node = node;
        this.spaceGate = spaceGate;
        this.boundary = boundary;
        this.committed = new CommittedEntries(node, store);
    }

    void handle(RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            committed.check(request);
            if (spaceGate.admits(request)) {
                boundary.handle(RisingCommit.instead(request, node));
            } else {
                spaceGate.takeForASignOfLife(request);
            }
        } else if (!isStale(message, node.term())) {
            learnTerm(message, node);
            node.handle(message);
        }
    }

    /// Passes on a request without its entries.
    void takeForHeartbeat(AppendEntriesRequest request) {
        spaceGate.takeForASignOfLife(request);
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

    /// Whether a message acknowledges a request of an earlier term. The engine does not check this. It
    /// would count entries that have been removed since, and answer queries by responses to other queries
    /// with the same number. A pre-vote granted for the current term would count for the next one.
    static boolean isStale(RaftMessage message, int term) {
        if (message instanceof PreVoteResponse preVote) {
            return preVote.isGranted() && preVote.getTerm() <= term;
        }
        boolean acknowledges =
                message instanceof AppendEntriesSuccessResponse || message instanceof AppendEntriesFailureResponse;
        return acknowledges && message.getTerm() < term;
    }
}
