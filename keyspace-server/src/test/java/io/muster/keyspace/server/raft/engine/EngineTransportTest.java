package io.muster.keyspace.server.raft.engine;

import static io.muster.keyspace.server.raft.engine.BenchNode.MODELS;
import static io.muster.keyspace.server.raft.engine.BenchNode.SECOND;
import static io.muster.keyspace.server.raft.engine.BenchNode.SELF;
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
                (_, message) -> message,
                () -> mayStand,
                message -> message);
    }
}
