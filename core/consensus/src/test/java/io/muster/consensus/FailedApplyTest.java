package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The state machine throws at an entry that is agreed on.
class FailedApplyTest {
    private final IllegalStateException broken = new IllegalStateException("broken");

    /// Why nothing is thrown towards the engine. If this fails, the engine has learned it.
    @Test
    void theEngineAloneGoesOnAsIfItHadBeenApplied() {
        BenchNode bench = BenchNode.founded(new BenchNode.Forgetful() {
            @Override
            public Object runOperation(long index, Object operation) {
                throw broken;
            }
        });
        bench.receive(MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setLogEntries(List.of(BenchNode.entry(1, 1)))
                .setCommitIndex(1)
                .build());
        assertEquals(1, bench.node.state().lastApplied());
    }

    @Test
    void aMemberHalts() {
        List<Throwable> halts = new ArrayList<>();
        EngineStateMachine machine = new EngineStateMachine(new BrokenReplica(broken), halts::add, () -> {}, _ -> {});
        Operation.Batch batch = Operation.Batch.of(7, 1, List.of());
        assertThrows(IllegalStateException.class, () -> machine.runOperation(1, batch));
        assertEquals(List.of(broken), halts);
    }
}
