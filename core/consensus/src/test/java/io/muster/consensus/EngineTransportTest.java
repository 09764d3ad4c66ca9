package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.model.message.RaftMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the engine wants to say and the others never hear.
class EngineTransportTest {
    private static final RaftMessage PRE_VOTE = MODELS.createPreVoteRequestBuilder()
            .setGroupId(MessageKind.GROUP)
            .setSender(SELF)
            .setTerm(2)
            .build();
    private static final RaftMessage VOTE = MODELS.createVoteRequestBuilder()
            .setGroupId(MessageKind.GROUP)
            .setSender(SELF)
            .setTerm(2)
            .build();
    private static final RaftMessage GIVEN = MODELS.createVoteResponseBuilder()
            .setGroupId(MessageKind.GROUP)
            .setSender(SELF)
            .setTerm(2)
            .setGranted(true)
            .build();

    private final List<Long> sentTo = new ArrayList<>();
    private boolean mayStand = true;
    private long nanos;
    private final EngineTransport transport = transport();

    /// The candidate knows better whether this member counts.
    @Test
    void whoMayNotStandForElectionStillGivesItsVote() {
        transport.send(SECOND, PRE_VOTE);
        transport.send(SECOND, VOTE);
        assertEquals(List.of(2L, 2L), sentTo);
        mayStand = false;
        transport.send(SECOND, PRE_VOTE);
        transport.send(SECOND, VOTE);
        assertEquals(List.of(2L, 2L), sentTo);
        transport.send(SECOND, GIVEN);
        assertEquals(List.of(2L, 2L, 2L), sentTo);
    }

    @Test
    void nothingGoesToTheVoterWhoIsNeverThere() {
        transport.send(AbsentVoter.ABSENT, VOTE);
        transport.send(SECOND, VOTE);
        assertEquals(List.of(2L), sentTo);
    }

    @Test
    void aResponseThatRepeatsARecentOneIsNotSent() {
        transport.send(SECOND, success(2, 7, 3, 1));
        nanos += Duration.ofMillis(20).toNanos();
        transport.send(SECOND, success(2, 7, 3, 0));
        assertEquals(1, sentTo.size());
        nanos += Duration.ofMillis(20).toNanos();
        transport.send(SECOND, success(2, 7, 3, 0));
        assertEquals(2, sentTo.size(), "the response to a heartbeat");
    }

    @Test
    void aResponseWithNewsOrAFlowControlNumberIsSent() {
        transport.send(SECOND, success(2, 7, 3, 0));
        transport.send(SECOND, success(3, 7, 3, 0));
        transport.send(SECOND, success(3, 8, 3, 0));
        transport.send(SECOND, success(3, 8, 4, 0));
        transport.send(SECOND, success(3, 8, 4, 1));
        assertEquals(5, sentTo.size());
    }

    private static RaftMessage success(int term, long lastIndex, long query, long flowControl) {
        return MODELS.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SELF)
                .setTerm(term)
                .setLastLogIndex(lastIndex)
                .setQuerySequenceNumber(query)
                .setFlowControlSequenceNumber(flowControl)
                .build();
    }

    private EngineTransport transport() {
        Outbox outbox = new Outbox() {
            @Override
            public boolean send(long to, ByteBuffer frame) {
                return sentTo.add(to);
            }

            @Override
            public boolean isConnected(long to) {
                return true;
            }

            @Override
            public int versionOf(long member) {
                return 2;
            }
        };
        GrantedVote vote = new GrantedVote(1, new EngineClock(Duration.ofHours(1), System::nanoTime), 0);
        return new EngineTransport(
                outbox,
                new AppendMeter(System::nanoTime),
                vote,
                new RedundantResponses(Duration.ofMillis(100), () -> nanos),
                (_, message) -> message,
                _ -> mayStand,
                message -> message);
    }
}
