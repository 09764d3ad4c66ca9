package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.common.cluster.Feature;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Heartbeats and responses that overtake a large frame, see [FrameKind#isUrgent]. For the engine's thread.
///
/// The engine's own messages keep their order, so on a narrow link they wait for seconds behind an entry, a part of a
/// snapshot or a forwarded batch. While they are overdue, a leader and its follower also exchange these frames. Like
/// the engine's heartbeats, they carry the commit index and confirm reads. Only the engine's thread sends them, so they
/// end when a member hangs, even if its earlier bytes keep arriving.
final class UrgentHeartbeats {
    // One and a half heartbeat intervals, see [EngineClock].
    private static final long OVERDUE_MILLIS = 1500;

    private final EngineNode node;
    private final Clock clock;
    private final Outbox outbox;
    private final BooleanSupplier counts;
    private final Consumer<RaftMessage> engine;
    // A leader's followers, or a follower's leader, in `term`.
    private final Map<Long, Peer> peers = new TreeMap<>();
    private int term;

    /// The content of a [FrameKind#HEARTBEAT] or a [FrameKind#HEARTBEAT_RESPONSE].
    ///
    /// @param query the number of the leader's round of reads; 0 confirms none
    /// @param committed in a heartbeat, the last committed entry that the follower has acknowledged
    record Beat(byte kind, int term, long query, long committed, int committedTerm) {
        static Beat read(byte kind, ByteBuffer frame) {
            return new Beat(kind, frame.getInt(), frame.getLong(), frame.getLong(), frame.getInt());
        }

        ByteBuffer frame() {
            return Outbox.newFrame(25)
                    .put(kind)
                    .putInt(term)
                    .putLong(query)
                    .putLong(committed)
                    .putInt(committedTerm)
                    .flip();
        }
    }

    private static final class Peer {
        long heardMillis;
        long query;

        Peer(long heardMillis) {
            this.heardMillis = heardMillis;
        }
    }

    /// @param counts whether this member counts toward a quorum
    /// @param engine passes a message to the engine
    UrgentHeartbeats(
            EngineNode node, Clock clock, Outbox outbox, BooleanSupplier counts, Consumer<RaftMessage> engine) {
        this.node = node;
        this.clock = clock;
        this.outbox = outbox;
        this.counts = counts;
        this.engine = engine;
    }

    /// Call with each message that the engine sends.
    void sent(long to, RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            Peer follower = peer(to);
            boolean newRound = request.getQuerySequenceNumber() > follower.query;
            follower.query = request.getQuerySequenceNumber();
            if (newRound && isOverdue(follower)) {
                sendHeartbeat(to, follower);
            }
        }
    }

    /// Call with each message that the engine has handled.
    void heard(RaftMessage message) {
        boolean replicates = message instanceof AppendEntriesRequest
                || message instanceof AppendEntriesSuccessResponse
                || message instanceof AppendEntriesFailureResponse
                || message instanceof InstallSnapshotRequest
                || message instanceof InstallSnapshotResponse;
        if (replicates && message.getTerm() == node.term()) {
            peer(MemberEndpoint.idOf(message.getSender())).heardMillis = clock.millis();
        }
    }

    /// Call once per heartbeat interval.
    void tick() {
        forgetEarlierTerm();
        peers.forEach((id, peer) -> {
            if (!isOverdue(peer)) {
                return;
            }
            if (node.isLeader()) {
                sendHeartbeat(id, peer);
            } else if (new MemberEndpoint(id).equals(node.leader())) {
                // Unasked, because a queue that all connections share would delay both the heartbeat and its response.
                respond(id, 0);
            }
        });
    }

    /// Handles a frame from another member.
    void received(long from, Beat beat) {
        if (beat.term != node.term()) {
            return;
        }
        MemberEndpoint sender = new MemberEndpoint(from);
        if (beat.kind == FrameKind.HEARTBEAT && !node.isLeader()) {
            follow(sender, beat);
            respond(from, counts.getAsBoolean() ? beat.query : 0);
        } else if (beat.kind == FrameKind.HEARTBEAT_RESPONSE && node.matchIndex(sender) >= 0) {
            node.handle(node.models()
                    .createAppendEntriesSuccessResponseBuilder()
                    .setGroupId(MessageKind.GROUP)
                    .setSender(sender)
                    .setTerm(beat.term)
                    .setQuerySequenceNumber(beat.query)
                    .setFlowControlSequenceNumber(TransferMessages.NO_REQUEST)
                    .build());
        }
    }

    private void follow(RaftEndpoint leader, Beat beat) {
        node.leaderHeartbeatReceived(leader);
        boolean commits = beat.committed > node.commitIndex()
                && node.hasEntry(beat.committed)
                && node.termOf(beat.committed) == beat.committedTerm;
        // A member that does not count would respond without the number, which means that no request is in flight.
        if ((commits || node.leader() == null) && counts.getAsBoolean()) {
            engine.accept(TransferMessages.probe(
                            leader, beat.term, commits ? beat.committed : 0, commits ? beat.committedTerm : 0)
                    .setFlowControlSequenceNumber(TransferMessages.NO_REQUEST)
                    .build());
        }
    }

    private void sendHeartbeat(long to, Peer follower) {
        long committed = Math.min(node.matchIndex(new MemberEndpoint(to)), node.commitIndex());
        if (committed >= 0) {
            send(to, new Beat(FrameKind.HEARTBEAT, node.term(), follower.query, committed, node.termOf(committed)));
        }
    }

    private void respond(long leader, long query) {
        send(leader, new Beat(FrameKind.HEARTBEAT_RESPONSE, node.term(), query, 0, 0));
    }

    private void send(long to, Beat beat) {
        if (Feature.URGENT_HEARTBEATS.isIn(outbox.versionOf(to))) {
            outbox.send(to, beat.frame());
        }
    }

    private boolean isOverdue(Peer peer) {
        return clock.millis() - peer.heardMillis > OVERDUE_MILLIS;
    }

    private Peer peer(long id) {
        forgetEarlierTerm();
        return peers.computeIfAbsent(id, _ -> new Peer(clock.millis()));
    }

    private void forgetEarlierTerm() {
        if (term != node.term()) {
            term = node.term();
            peers.clear();
        }
    }
}
