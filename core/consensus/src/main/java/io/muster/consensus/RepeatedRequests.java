package io.muster.consensus;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.Map;

/// Keeps the engine from repeating a large append request that is still in transit. For the engine's thread.
///
/// MicroRaft 0.7 repeats a request at every heartbeat until it has a response. If the link needs longer than that
/// for one request, the copies fill it, and the follower never catches up. So the copies become heartbeats. A link
/// keeps the order, so the response to one of them shows that the request has arrived or is lost.
final class RepeatedRequests {
    // Copies of smaller requests cost little.
    private static final int LARGE_BYTES = 16 << 10;

    private final EngineNode node;
    private final Map<Long, InTransit> inTransit = new HashMap<>();

    private record InTransit(int term, long number) {}

    RepeatedRequests(EngineNode node) {
        this.node = node;
    }

    /// The message to send in place of one of the engine's.
    RaftMessage instead(long to, RaftMessage message) {
        if (!(message instanceof AppendEntriesRequest request) || !isLarge(request)) {
            return message;
        }
        long number = request.getFlowControlSequenceNumber();
        InTransit earlier = inTransit.get(to);
        if (earlier != null && earlier.term == request.getTerm() && earlier.number < number) {
            return TransferMessages.heartbeat(node, request.getQuerySequenceNumber(), number);
        }
        inTransit.put(to, new InTransit(request.getTerm(), number));
        return request;
    }

    /// Call with each message, before the engine handles it.
    void heard(RaftMessage message) {
        if (inTransit.isEmpty()) {
            return;
        }
        long number =
                switch (message) {
                    case AppendEntriesSuccessResponse response -> response.getFlowControlSequenceNumber();
                    case AppendEntriesFailureResponse response -> response.getFlowControlSequenceNumber();
                    default -> -1;
                };
        // A follower that accepts nothing new may omit the number, see [UncountedResponses] and [DiskSpaceGate].
        inTransit.computeIfPresent(
                MemberEndpoint.idOf(message.getSender()),
                (_, request) -> number == 0 || number >= request.number ? null : request);
    }

    private static boolean isLarge(AppendEntriesRequest request) {
        long bytes = 0;
        for (LogEntry entry : request.getLogEntries()) {
            bytes += ((Operation) entry.getOperation()).encoded().length;
        }
        return bytes > LARGE_BYTES;
    }
}
