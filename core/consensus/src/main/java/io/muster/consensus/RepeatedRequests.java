package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.Map;

/// Keeps the engine from repeating a large append request that is still in transit. For the engine's thread.
///
/// MicroRaft repeats a request at every heartbeat until it has a response. If the link needs longer than that
/// for one request, the copies fill it, and the follower never catches up. So the copies become heartbeats. A link
/// keeps the order, so the response to one of them shows that the request has arrived or is lost.
final class RepeatedRequests {
    // Copies of smaller requests cost little, even on a narrow link.
    private static final int LARGE_BYTES = 2 << 10;

    private final EngineNode node;
    private final Map<Long, InTransit> inTransit = new HashMap<>();
    // By follower, the heartbeats without a number that may still get a response.
    private final Map<Long, Integer> unanswered = new HashMap<>();

    private record InTransit(int term, long number, long previousIndex) {}

    RepeatedRequests(EngineNode node) {
        this.node = node;
    }

    /// The message to send in place of one of the engine's.
    RaftMessage instead(long to, RaftMessage message) {
        if (!(message instanceof AppendEntriesRequest request)) {
            return message;
        }
        long number = request.getFlowControlSequenceNumber();
        if (number == 0) {
            unanswered.merge(to, 1, Integer::sum);
        }
        // A request of the pipeline is no copy. A later copy would include all that are in transit.
        long matched = node.matchIndex(new MemberEndpoint(to));
        boolean ahead = matched > 0
                && request.getPreviousLogIndex() > matched
                && !request.getLogEntries().isEmpty();
        if (!ahead && !isLarge(request)) {
            return message;
        }
        InTransit earlier = inTransit.get(to);
        if (earlier != null
                && earlier.term == request.getTerm()
                && earlier.number < number
                && (!ahead || request.getPreviousLogIndex() <= earlier.previousIndex)) {
            return TransferMessages.heartbeat(node, request.getQuerySequenceNumber(), number);
        }
        inTransit.put(to, new InTransit(request.getTerm(), number, request.getPreviousLogIndex()));
        return request;
    }

    /// Call with each message, before the engine handles it.
    void heard(RaftMessage message) {
        long number =
                switch (message) {
                    case AppendEntriesSuccessResponse response -> response.getFlowControlSequenceNumber();
                    case AppendEntriesFailureResponse response -> response.getFlowControlSequenceNumber();
                    default -> -1;
                };
        long from = MemberEndpoint.idOf(message.getSender());
        if (number == 0 && unanswered.containsKey(from)) {
            // That heartbeat was sent before the request, so its response says nothing about the request.
            unanswered.computeIfPresent(from, (_, count) -> count == 1 ? null : count - 1);
        } else if (number >= 0) {
            unanswered.remove(from);
            // A follower that accepts nothing new may omit the number, see [UncountedResponses] and [DiskSpaceGate].
            inTransit.computeIfPresent(from, (_, request) -> number == 0 || number >= request.number ? null : request);
        }
    }

    private static boolean isLarge(AppendEntriesRequest request) {
        return TransferMessages.entryBytes(request) > LARGE_BYTES;
    }
}
