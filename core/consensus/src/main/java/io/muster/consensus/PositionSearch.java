package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.Map;

/// Finds where a follower's log matches the leader's from one rejection, by its [CommitHint]. MicroRaft would go
/// back one entry per round trip. For the engine's thread.
///
/// The result only selects the next request. The follower checks that request as any other, and only its
/// acknowledgement counts toward a quorum. If the position has left the heap, [CatchUp] takes over.
final class PositionSearch {
    private final EngineNode node;
    // By follower, the engine's latest request.
    private final Map<RaftEndpoint, Probe> latest = new HashMap<>();

    private record Probe(long previousIndex, long number) {}

    PositionSearch(EngineNode node) {
        this.node = node;
    }

    /// Call with each message that the engine sends, before it is replaced.
    void sent(long to, RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            latest.put(
                    new MemberEndpoint(to),
                    new Probe(request.getPreviousLogIndex(), request.getFlowControlSequenceNumber()));
        } else if (message instanceof InstallSnapshotRequest) {
            latest.remove(new MemberEndpoint(to));
        }
    }

    /// Call with each message, before the engine handles it.
    void heard(RaftMessage message) {
        if (message instanceof AppendEntriesFailureResponse rejection && answersLatestRequest(rejection)) {
            long rejected = rejection.getExpectedNextIndex() - 1;
            long matched = node.matchIndex(rejection.getSender());
            if (rejected > matched) {
                long position = rejection instanceof CommitHint hint ? hint.lastMatch(node) : oldestBefore(rejected);
                node.resumeAfter(rejection.getSender(), Math.max(matched, Math.min(position, rejected - 1)));
            }
        }
    }

    // Several requests and heartbeats may be in flight. A request for each of their rejections would fill the link.
    // The index also selects an earlier copy, and the number a request that the follower has joined to others.
    private boolean answersLatestRequest(AppendEntriesFailureResponse rejection) {
        Probe probe = latest.get(rejection.getSender());
        return rejection.getTerm() == node.term()
                && probe != null
                && (probe.previousIndex == rejection.getExpectedNextIndex() - 1
                        || probe.number == rejection.getFlowControlSequenceNumber());
    }

    // A version 1 build sends no hint. It gets the log on the heap, unless it rejects that too.
    private long oldestBefore(long rejected) {
        long oldest = EngineLog.lastIndexUpTo(node, 0, rejected) + 1;
        return oldest < rejected ? oldest : 0;
    }
}
