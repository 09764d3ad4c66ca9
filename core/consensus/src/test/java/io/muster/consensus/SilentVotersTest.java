package io.muster.consensus;

import static io.muster.consensus.BenchNode.FOURTH;
import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.impl.task.HeartbeatTask;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The leader of three voters and a learner has heard from nobody for an hour.
class SilentVotersTest {
    private final BenchNode bench = BenchNode.founded();
    private final SilentVoters check = new SilentVoters(bench.inner(), bench.clock, 10_000);

    @BeforeEach
    void lead() {
        bench.elect(1);
        acknowledge(SECOND);
        var _ = bench.node.changeMembership(FOURTH, MembershipChangeMode.ADD_LEARNER, 0);
        bench.tasks.runAll();
        acknowledge(SECOND);
        bench.clock.advance(Duration.ofHours(1));
    }

    @Test
    void theEngineAloneCountsTheLearner() {
        acknowledge(FOURTH);
        new HeartbeatTask(bench.node).run();
        assertTrue(bench.inner().isLeader());
    }

    @Test
    void aLeaderThatReachesOnlyTheLearnerStepsDown() {
        acknowledge(FOURTH);
        check.tick();
        assertFalse(bench.inner().isLeader());
    }

    @Test
    void aLeaderThatReachesAQuorumOfVotersStays() {
        acknowledge(SECOND);
        check.tick();
        assertTrue(bench.inner().isLeader());
    }

    private void acknowledge(RaftEndpoint member) {
        bench.receive(MODELS.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(member)
                .setTerm(1)
                .setLastLogIndex(bench.inner().lastIndex())
                .build());
    }
}
