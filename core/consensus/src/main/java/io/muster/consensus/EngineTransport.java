package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.transport.Transport;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The transport that sends the engine's messages as frames and passes them to the meter. It holds back the
/// messages that [GrantedVote] and [RedundantResponses] select, all messages to [AbsentVoter], and vote requests of a
/// member that may not stand for election.
final class EngineTransport implements Transport {
    private final Outbox outbox;
    private final AppendMeter appends;
    private final GrantedVote vote;
    private final RedundantResponses responses;
    private final BiFunction<Long, RaftMessage, RaftMessage> instead;
    private final Predicate<RaftMessage> mayStand;
    private final UnaryOperator<RaftMessage> limited;

    /// @param instead gives the message to send to a member in place of the engine's
    /// @param mayStand whether this member may send a request for votes
    /// @param limited gives the response that this member may send instead of the engine's
    EngineTransport(
            Outbox outbox,
            AppendMeter appends,
            GrantedVote vote,
            RedundantResponses responses,
            BiFunction<Long, RaftMessage, RaftMessage> instead,
            Predicate<RaftMessage> mayStand,
            UnaryOperator<RaftMessage> limited) {
        this.mayStand = mayStand;
        this.limited = limited;
        this.outbox = outbox;
        this.appends = appends;
        this.vote = vote;
        this.responses = responses;
        this.instead = instead;
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        if (!target.equals(AbsentVoter.ABSENT)) {
            long to = MemberEndpoint.idOf(target);
            send(to, instead.apply(to, message));
        }
    }

    void send(long to, RaftMessage wanted) {
        RaftMessage message = limited.apply(wanted);
        boolean asksForVote = message instanceof PreVoteRequest || message instanceof VoteRequest;
        if (vote.holdsBack(to, message) || (asksForVote && !mayStand.test(message)) || responses.isRedundant(message)) {
            return;
        }
        appends.sent(to, message, outbox.send(to, MessageWriter.encode(message, outbox::frameToSend)));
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
