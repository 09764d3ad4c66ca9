package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.impl.task.HeartbeatTask;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.muster.consensus.Operation.NewTerm;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Member 2 has acknowledged five entries to its leader, loses its disk, and comes back with nothing.
class ForgottenEntriesTest {
    private final BenchNode bench = BenchNode.founded();

    /// Why the remedy is there. If this fails, the engine has learned it, and it can go.
    @Test
    void theEngineAloneNeverSendsThemAgain() {
        AppendEntriesFailureResponse refusal = refuseWhatFollows();
        for (int i = 0; i < 10; i++) {
            bench.receive(refusal);
            heartbeat();
        }
        assertEquals(List.of(), entriesSent());
    }

    @Test
    void theyAreSentFromTheBeginning() {
        AppendEntriesFailureResponse refusal = refuseWhatFollows();
        ForgottenEntries.lookAt(refusal, bench.inner());
        bench.receive(refusal);
        heartbeat();
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), entriesSent());
        assertEquals(
                0, bench.node.state().leaderState().getFollowerState(SECOND).matchIndex());
    }

    /// A leader looks for the place where the logs part from the end on.
    @Test
    void whoLacksWhatItNeverHadIsNoSuchMember() {
        AppendEntriesFailureResponse refusal = refuseWhatFollows();
        bench.node.state().leaderState().getFollowerState(SECOND).matchIndex(3);
        ForgottenEntries.lookAt(refusal, bench.inner());
        assertEquals(
                3, bench.node.state().leaderState().getFollowerState(SECOND).matchIndex());
    }

    private AppendEntriesFailureResponse refuseWhatFollows() {
        bench.elect(1);
        for (int i = 0; i < 4; i++) {
            var _ = bench.node.replicate(NewTerm.INSTANCE);
        }
        bench.tasks.runAll();
        bench.receive(MODELS.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setLastLogIndex(5)
                .setFlowControlSequenceNumber(lastRequest().getFlowControlSequenceNumber())
                .build());
        heartbeat();
        AppendEntriesRequest request = lastRequest();
        assertEquals(5, request.getPreviousLogIndex());
        assertTrue(request.getLogEntries().isEmpty());
        bench.forgetSent();
        return MODELS.createAppendEntriesFailureResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setExpectedNextIndex(6)
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build();
    }

    private AppendEntriesRequest lastRequest() {
        return bench.sentTo(SECOND).stream()
                .filter(AppendEntriesRequest.class::isInstance)
                .map(AppendEntriesRequest.class::cast)
                .toList()
                .getLast();
    }

    private List<Long> entriesSent() {
        return bench.sentTo(SECOND).stream()
                .filter(AppendEntriesRequest.class::isInstance)
                .flatMap(request -> ((AppendEntriesRequest) request).getLogEntries().stream())
                .map(entry -> entry.getIndex())
                .distinct()
                .toList();
    }

    private void heartbeat() {
        new HeartbeatTask(bench.node).run();
        bench.tasks.runAll();
    }
}
