package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.common.cluster.Feature;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Lets the engine send new entries to a distant follower before earlier ones are acknowledged. MicroRaft has one
/// request in flight, so a write would take up to two round trips. For the engine's thread.
///
/// The engine still builds the requests and counts the responses. After a rejection, [PositionSearch]
/// tells it where to continue.
final class AppendPipeline {
    // Beyond this, bandwidth matters more than distance.
    private static final long MAX_BYTES = 1 << 20;
    // Rounds of reads are repeated for as long as a follower is down.
    private static final int MAX_REQUESTS = 64;

    private final EngineNode node;
    private final Outbox outbox;
    private final LongSupplier nanoTime;
    private final BiConsumer<Long, RaftMessage> send;
    private final Map<Long, Window> windows = new TreeMap<>();
    private int term;

    private record SentAppend(long number, long lastIndex, long bytes, long nanos) {}

    /// The consecutive requests in flight to one follower.
    private static final class Window {
        final Deque<SentAppend> requests = new ArrayDeque<>();
        final PipelineDepth depth = new PipelineDepth();
        long bytes;
        long commitIndex;

        void clear() {
            requests.clear();
            bytes = 0;
        }
    }

    AppendPipeline(EngineNode node, Outbox outbox, LongSupplier nanoTime, BiConsumer<Long, RaftMessage> send) {
        this.node = node;
        this.outbox = outbox;
        this.nanoTime = nanoTime;
        this.send = send;
    }

    /// Call with each message that the engine sends.
    ///
    /// @param replaced whether it is a heartbeat in place of the engine's request
    void sent(long to, RaftMessage message, boolean replaced) {
        if (!(message instanceof AppendEntriesRequest request)) {
            return;
        }
        if (term != node.term()) {
            term = node.term();
            windows.clear();
        }
        Window window = windows.computeIfAbsent(to, _ -> new Window());
        long end = window.requests.isEmpty()
                ? node.matchIndex(new MemberEndpoint(to))
                : window.requests.getLast().lastIndex;
        long number = request.getFlowControlSequenceNumber();
        if (number == 0 || end <= 0 || window.requests.size() >= MAX_REQUESTS) {
            window.clear();
            return;
        }
        // The engine repeats a request after a heartbeat interval, which a long round trip exceeds.
        if (replaced || request.getPreviousLogIndex() != end) {
            return;
        }
        long bytes = TransferMessages.entryBytes(request);
        window.requests.add(new SentAppend(number, end + request.getLogEntries().size(), bytes, nanoTime.getAsLong()));
        window.bytes += bytes;
        window.commitIndex = request.getCommitIndex();
    }

    /// Call with each message, before the engine handles it.
    void heard(RaftMessage message) {
        Window window = windows.get(MemberEndpoint.idOf(message.getSender()));
        if (window == null || message.getTerm() != term) {
            return;
        }
        if (message instanceof AppendEntriesFailureResponse) {
            window.clear();
        } else if (message instanceof AppendEntriesSuccessResponse response) {
            while (!window.requests.isEmpty()
                    && window.requests.getFirst().number <= response.getFlowControlSequenceNumber()) {
                SentAppend acknowledged = window.requests.remove();
                window.bytes -= acknowledged.bytes;
                window.depth.responded(acknowledged.nanos, nanoTime.getAsLong());
            }
        }
    }

    /// Call when the engine has handled a proposal or a message.
    void advance() {
        if (node.isLeader() && term == node.term()) {
            windows.forEach(this::advance);
        }
    }

    private void advance(long to, Window window) {
        MemberEndpoint follower = new MemberEndpoint(to);
        if (window.requests.isEmpty()
                || window.depth.additional() == 0
                || !Feature.PIPELINED_APPENDS.isIn(outbox.versionOf(to))) {
            return;
        }
        long end = window.requests.getLast().lastIndex;
        long committed = Math.min(end, node.commitIndex());
        if (!node.canSendAfter(end) || window.bytes > MAX_BYTES) {
            return;
        }
        // The leader's own write queue has one more batch in flight.
        if (end < node.lastIndex() && window.requests.size() <= window.depth.additional() + 1) {
            node.resumeAfter(follower, end);
        } else if (committed > window.commitIndex) {
            // The follower's own clients wait for this.
            window.commitIndex = committed;
            send.accept(
                    to,
                    TransferMessages.probe(node.self(), term, committed, node.termOf(committed))
                            .setFlowControlSequenceNumber(TransferMessages.NO_REQUEST)
                            .build());
        }
    }
}
