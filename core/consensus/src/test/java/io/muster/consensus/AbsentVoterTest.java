package io.muster.consensus;

import static io.muster.consensus.BenchNode.FOURTH;
import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.SELF;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.model.message.AppendEntriesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Member 1 leads a group of four.
class AbsentVoterTest {
    private static final List<RaftEndpoint> FOUR = List.of(SELF, SECOND, THIRD, FOURTH);

    /// Why the remedy is there. If this fails, the engine has learned it, and it can go.
    @Test
    void theEngineAloneAgreesOnWhatHalfOfThemHave() {
        BenchNode bench = lead(FOUR);
        acknowledge(bench, SECOND);
        assertEquals(1, bench.node.state().commitIndex());
    }

    @Test
    void anEntryIsAgreedOnWhenMostHaveIt() {
        BenchNode bench = lead(withAbsent(FOUR));
        acknowledge(bench, SECOND);
        assertEquals(0, bench.node.state().commitIndex());
        acknowledge(bench, FOURTH);
        assertEquals(1, bench.node.state().commitIndex());
    }

    @Test
    void aReadWaitsUntilMostHaveAnswered() {
        BenchNode bench = lead(withAbsent(FOUR));
        acknowledge(bench, SECOND);
        acknowledge(bench, THIRD);
        CompletableFuture<Ordered<Object>> read = bench.node.query(
                EngineStateMachine.ReadBarrier.INSTANCE, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty());
        bench.tasks.runAll();
        acknowledge(bench, SECOND);
        assertFalse(read.isDone());
        acknowledge(bench, THIRD);
        assertTrue(read.isDone());
    }

    /// Else it would take writes that nobody can agree on, while the others cannot replace it.
    @Test
    void aLeaderThatOnlyOneStillHearsGivesUp() {
        BenchNode bench = lead(withAbsent(FOUR));
        acknowledge(bench, SECOND);
        acknowledge(bench, THIRD);
        bench.clock.advance(Duration.ofSeconds(bench.node.getConfig().getLeaderHeartbeatTimeoutSecs()));
        acknowledge(bench, SECOND);
        new HeartbeatTask(bench.node).run();
        assertEquals(RaftRole.FOLLOWER, bench.node.state().role());
    }

    @Test
    void onlyGroupsOfFourSixAndSoOnHaveIt() {
        for (int size = 1; size <= 9; size++) {
            Collection<RaftEndpoint> members = members(size);
            Collection<RaftEndpoint> seen = withAbsent(members);
            int majority = size / 2 + 1;
            assertEquals(majority, seen.size() / 2 + 1, "of " + size);
            assertEquals(size > 2 && size % 2 == 0, seen.contains(AbsentVoter.ABSENT), "in a group of " + size);
            assertEquals(members, AbsentVoter.without(seen));
            assertEquals(seen, withAbsent(seen), "a second time");
        }
    }

    /// A learner does not count.
    @Test
    void aGroupOfThreeAndALearnerHasNone() {
        assertEquals(FOUR, AbsentVoter.with(FOUR, List.of(SELF, SECOND, THIRD)));
    }

    private static Collection<RaftEndpoint> withAbsent(Collection<RaftEndpoint> voters) {
        return AbsentVoter.with(voters, voters);
    }

    private static Collection<RaftEndpoint> members(int size) {
        return new ArrayList<>(
                LongStream.rangeClosed(1, size).mapToObj(MemberEndpoint::new).toList());
    }

    private static BenchNode lead(Collection<RaftEndpoint> members) {
        BenchNode bench = BenchNode.founded(members);
        bench.elect(1, SECOND, THIRD);
        assertEquals(RaftRole.LEADER, bench.node.state().role());
        return bench;
    }

    /// A member has what it was sent last.
    private static void acknowledge(BenchNode bench, RaftEndpoint member) {
        AppendEntriesRequest request = bench.sentTo(member).stream()
                .filter(AppendEntriesRequest.class::isInstance)
                .map(AppendEntriesRequest.class::cast)
                .toList()
                .getLast();
        bench.receive(MODELS.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(member)
                .setTerm(request.getTerm())
                .setLastLogIndex(
                        request.getPreviousLogIndex() + request.getLogEntries().size())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build());
    }
}
