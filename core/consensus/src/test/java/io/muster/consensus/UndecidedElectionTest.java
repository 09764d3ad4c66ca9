package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A member of three has the pre-vote of another one, and not its vote.
class UndecidedElectionTest {
    private final BenchNode bench = BenchNode.restored(1, 10, 1, List.of());
    private final LeaderElectionTimeoutTask timeout = new LeaderElectionTimeoutTask(bench.node);

    @BeforeEach
    void callAnElection() {
        bench.receive(MODELS.createPreVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(2)
                .setGranted(true)
                .build());
        assertEquals(2, bench.lastSent(VoteRequest.class).getTerm());
        bench.forgetSent();
    }

    /// Why the remedy is there. If this fails, the engine has learned it, and the remedy can go.
    @Test
    void theEngineAloneCallsTheNextElectionAtOnce() {
        timeout.run();
        bench.tasks.runAll();
        assertEquals(3, bench.lastSent(VoteRequest.class).getTerm());
    }

    @Test
    void aCandidateWithoutAMajorityAsksForPreVotesAgain() {
        UndecidedElection.instead(timeout, bench.inner()).run();
        bench.tasks.runAll();
        assertEquals(3, bench.lastSent(PreVoteRequest.class).getTerm());
        assertEquals(2, bench.node.state().term());
        assertEquals(SELF, bench.node.state().votedEndpoint());
    }

    @Test
    void allOtherTasksStay() {
        Runnable other = () -> {};
        assertSame(other, UndecidedElection.instead(other, bench.inner()));
    }
}
