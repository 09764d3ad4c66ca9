package io.muster.keyspace.server.raft.engine;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.transport.Transport;
import io.muster.keyspace.server.process.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transport that sends the engine's messages as frames and passes them to the meter. It holds back the
/// messages that [GrantedVote] selects, all messages to [AbsentVoter], and vote requests of a member that
/// may not stand for election.
final class EngineTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(EngineTransport.class);

    private final Outbox outbox;
    private final AppendMeter appends;
    private final GrantedVote vote;
    private final EngineWatchdog watchdog;
    private final BooleanSupplier mayStand;
    private final UnaryOperator<RaftMessage> limited;

    /// @param mayStand whether this member may request votes
    /// @param limited gives the response that this member may send instead of the engine's
    EngineTransport(
            Outbox outbox,
            AppendMeter appends,
            GrantedVote vote,
            EngineWatchdog watchdog,
            BooleanSupplier mayStand,
            UnaryOperator<RaftMessage> limited) {
        this.mayStand = mayStand;
        this.limited = limited;
        this.outbox = outbox;
        this.appends = appends;
        this.vote = vote;
        this.watchdog = watchdog;
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        if (!target.equals(AbsentVoter.ABSENT)) {
            send(MemberEndpoint.idOf(target), message);
        }
    }

    void send(long to, RaftMessage wanted) {
        RaftMessage message = limited.apply(wanted);
        boolean asksForVote = message instanceof PreVoteRequest || message instanceof VoteRequest;
        if (vote.holdsBack(to, message) || (asksForVote && !mayStand.getAsBoolean())) {
            return;
        }
        if (message instanceof InstallSnapshotRequest) {
            // Encoding it reads the snapshot's file.
            watchdog.excuse(() -> write(to, message));
        } else {
            write(to, message);
        }
    }

    private void write(long to, RaftMessage message) {
        try {
            ByteBuffer frame = MessageWriter.encode(message);
            if (frame != null) {
                appends.sent(to, message, outbox.send(to, frame));
            }
        } catch (IOException e) {
            LOG.error("cannot read a part of the snapshot for member {}: {}", Long.toHexString(to), Reason.of(e));
        }
    }

    /// Passes a received message to the meter.
    void received(RaftMessage message) {
        appends.received(message);
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return outbox.isConnected(MemberEndpoint.idOf(endpoint));
    }
}
