package io.muster.consensus;

import static io.muster.consensus.BenchNode.FOURTH;
import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.SELF;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.muster.storage.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Only the voters of the current configuration decide an election. Member 1 has started a pre-vote.
class ElectionQuorumTest {
    private static final List<RaftEndpoint> VOTERS = List.of(SELF, SECOND, THIRD);
    private static final List<RaftEndpoint> ALL = List.of(SELF, SECOND, THIRD, FOURTH);

    private final BenchNode bench = BenchNode.restored(1, 10, 1, List.of(addition()));

    @Test
    void aLearnersPreVoteStartsNoElection() {
        grantPreVote(FOURTH);
        assertFalse(bench.inner().isCandidate());
        grantPreVote(SECOND);
        assertTrue(bench.inner().isCandidate());
    }

    @Test
    void aLearnersVoteElectsNoLeader() {
        grantPreVote(SECOND);
        grantVote(FOURTH);
        assertFalse(bench.inner().isLeader());
        grantVote(SECOND);
        assertTrue(bench.inner().isLeader());
    }

    /// One pre-vote was enough for three voters, but is not for the five of the snapshot.
    @Test
    void aPreVoteOfAnEarlierConfigurationStartsNoElection() {
        List<Long> five = List.of(1L, 2L, 3L, 4L, 5L);
        bench.inner().install(SnapshotMarks.of(new SnapshotMeta(20, 1, new SnapshotMeta.Group(15, five, five))));
        grantPreVote(SECOND);
        assertEquals(1, bench.inner().term());
    }

    /// Why [EngineTransport] drops the vote requests of a member that is no voter.
    @Test
    void theEngineAloneCountsItsOwnVoteAfterItsRemoval() {
        List<RaftEndpoint> others = List.of(SECOND, THIRD);
        LogEntry removal = change(new GroupChangeEntry(GroupStep.REMOVE, new MemberEndpoint(1), others, others));
        BenchNode removed = BenchNode.restored(1, 10, 1, List.of(removal));
        removed.elect(2, SECOND);
        assertFalse(removed.inner().isVoter());
        assertTrue(removed.inner().isLeader(), "elected by one of two voters");
    }

    private static LogEntry change(GroupChangeEntry change) {
        return MODELS.createLogEntryBuilder()
                .setIndex(11)
                .setTerm(1)
                .setOperation(change)
                .build();
    }

    private static LogEntry addition() {
        return change(new GroupChangeEntry(GroupStep.ADD_LEARNER, new MemberEndpoint(4), ALL, VOTERS));
    }

    private void grantPreVote(RaftEndpoint member) {
        bench.receive(MODELS.createPreVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(member)
                .setTerm(2)
                .setGranted(true)
                .build());
    }

    private void grantVote(RaftEndpoint member) {
        bench.receive(MODELS.createVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(member)
                .setTerm(2)
                .setGranted(true)
                .build());
    }
}
