package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A leader's service for the followers that need entries which the engine has dropped from the heap. Each gets a
/// [CatchUpStream], and goes back to the engine when it is close to the end of the log. So does a follower without
/// memory for entries, see [FollowerRoom]. For the engine's thread.
final class CatchUp {
    // Far from the engine's own request numbers, so that a response matches only one kind of request.
    private static final long FIRST_NUMBER = 1L << 62;

    private static final int ELECTIONS_UNTIL_EXPIRY = 60;
    private static final int PARTS_FOR_THE_ENGINE = 4;

    private final CatchUpStream.Context context;
    private final EngineNode node;
    private final Map<Long, CatchUpStream> streams = new TreeMap<>();
    private long number = FIRST_NUMBER;

    CatchUp(CatchUpStream.Context context) {
        this.context = context;
        this.node = context.node();
    }

    /// The message to send in place of one of the engine's. While a follower is catching up, the engine's requests
    /// become heartbeats.
    RaftMessage instead(long to, RaftMessage message) {
        long query;
        if (message instanceof InstallSnapshotRequest request) {
            query = request.getQuerySequenceNumber();
        } else if (message instanceof AppendEntriesRequest request
                && (streamTo(to) != null || !takesEntries(to, Math.max(0, node.matchIndex(new MemberEndpoint(to)))))) {
            query = request.getQuerySequenceNumber();
        } else {
            return message;
        }
        if (streamTo(to) == null) {
            streams.put(to, new CatchUpStream(context, to, () -> ++number));
        }
        return TransferMessages.heartbeat(node, query, ++number);
    }

    /// Call with each message, after the engine has handled it.
    void heard(RaftMessage message) {
        RaftEndpoint follower = message.getSender();
        CatchUpStream stream = streamTo(MemberEndpoint.idOf(follower));
        if (stream == null || message.getTerm() != node.term()) {
            return;
        }
        long position = Math.max(
                node.matchIndex(follower),
                message instanceof CommitHint hint ? Math.min(hint.committed(), node.lastIndex()) : 0);
        if (message instanceof InstallSnapshotResponse wanted) {
            stream.wants(wanted);
        } else if (isClose(position) && takesEntries(MemberEndpoint.idOf(follower), position)) {
            streams.remove(MemberEndpoint.idOf(follower));
            stream.finish();
            node.resumeAfter(follower, position);
        } else if (message instanceof AppendEntriesSuccessResponse response) {
            stream.responded(response.getFlowControlSequenceNumber(), position);
        } else if (message instanceof AppendEntriesFailureResponse response) {
            stream.responded(response.getFlowControlSequenceNumber(), position);
        }
    }

    /// Lets the streams continue that wait for a snapshot.
    void snapshotSaved() {
        tick();
        streams.values().forEach(CatchUpStream::snapshotSaved);
    }

    /// Releases the files that are pinned for followers that make no progress. Call often.
    void tick() {
        long expiry = context.settings().election().toNanos() * ELECTIONS_UNTIL_EXPIRY;
        for (long follower : List.copyOf(streams.keySet())) {
            CatchUpStream stream = streamTo(follower);
            if (stream != null && stream.idleNanos() > expiry) {
                streams.remove(follower);
                stream.close();
            }
        }
    }

    private boolean takesEntries(long follower, long position) {
        return context.replica().roomOf(follower, position).takesEntries();
    }

    private @Nullable CatchUpStream streamTo(long follower) {
        CatchUpStream stream = streams.isEmpty() ? null : streams.get(follower);
        if (stream != null && !stream.isCurrent()) {
            streams.remove(follower);
            stream.close();
            return null;
        }
        return stream;
    }

    // The engine repeats a request whose response takes two heartbeats, so it gets only a short rest to send.
    private boolean isClose(long position) {
        if (!node.canSendAfter(position)) {
            return false;
        }
        long most = (long) PARTS_FOR_THE_ENGINE * context.settings().sizes().partBytes();
        long bytes = 0;
        for (long index = context.store().flushedApplied(); index > position && bytes <= most; index--) {
            bytes += node.operation(index).encoded().length;
        }
        return bytes <= most;
    }
}
