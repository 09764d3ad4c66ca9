package io.muster.consensus;

import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Finds a follower's responses that tell the leader nothing new. For the engine's thread.
///
/// After each commit, the leader sends its commit index in an empty request. The response repeats the one that the
/// follower has just sent for the entries, and would wake two of the leader's threads.
final class RedundantResponses {
    // Responses also show that the follower is alive, so only this part of a heartbeat interval counts as "just".
    private static final int HEARTBEAT_PART = 4;

    private final LongSupplier nanoTime;
    private final long recentNanos;
    private @Nullable AppendEntriesSuccessResponse last;
    private long lastNanos;

    RedundantResponses(Duration heartbeat, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.recentNanos = heartbeat.toNanos() / HEARTBEAT_PART;
    }

    /// Whether a message need not be sent. Otherwise it counts as sent.
    boolean isRedundant(RaftMessage message) {
        if (!(message instanceof AppendEntriesSuccessResponse response)) {
            return false;
        }
        long now = nanoTime.getAsLong();
        // The leader waits only for responses to requests with a flow control number.
        if (last != null
                && response.getFlowControlSequenceNumber() == 0
                && response.getTerm() == last.getTerm()
                && response.getLastLogIndex() == last.getLastLogIndex()
                && response.getQuerySequenceNumber() == last.getQuerySequenceNumber()
                && now - lastNanos < recentNanos) {
            return true;
        }
        last = response;
        lastNanos = now;
        return false;
    }
}
