package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.QueryPolicy;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadIndexRoundsTest {
    private final BenchNode bench = BenchNode.founded();
    private final List<String> told = new ArrayList<>();

    @Test
    void whoeverAsksWhileARoundIsUnderWayWaitsForTheNext() {
        lead();
        query("older");
        AppendEntriesRequest first = bench.lastSent(AppendEntriesRequest.class);
        query("younger");
        query("youngest");

        bench.receive(acknowledgementOf(first));
        assertEquals(List.of("older"), told);

        AppendEntriesRequest second = bench.lastSent(AppendEntriesRequest.class);
        assertTrue(second.getQuerySequenceNumber() > first.getQuerySequenceNumber());
        bench.receive(acknowledgementOf(first));
        assertEquals(List.of("older"), told);
        bench.receive(acknowledgementOf(second));
        assertEquals(List.of("older", "younger", "youngest"), told);
    }

    @Test
    void whoAsksOneThatDoesNotLeadIsRefused() {
        query("answered");
        assertEquals(List.of("refused"), told);
        assertFalse(told.contains("answered"));
    }

    private void query(String name) {
        var _ = bench.node
                .query(
                        EngineStateMachine.ReadBarrier.INSTANCE,
                        QueryPolicy.LINEARIZABLE,
                        Optional.empty(),
                        Optional.empty())
                .whenComplete((_, fault) -> told.add(fault == null ? name : "refused"));
        bench.tasks.runAll();
    }

    private void lead() {
        bench.elect(1);
        AppendEntriesRequest firstOfTerm = bench.sent.stream()
                .filter(AppendEntriesRequest.class::isInstance)
                .map(AppendEntriesRequest.class::cast)
                .findFirst()
                .orElseThrow();
        bench.receive(acknowledgementOf(firstOfTerm));
        // It tells the follower at once that the entry is committed.
        bench.receive(acknowledgementOf(bench.lastSent(AppendEntriesRequest.class)));
    }

    private static AppendEntriesSuccessResponse acknowledgementOf(AppendEntriesRequest request) {
        return MODELS.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(request.getTerm())
                .setLastLogIndex(
                        request.getPreviousLogIndex() + request.getLogEntries().size())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build();
    }
}
