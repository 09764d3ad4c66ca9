package io.muster.consensus;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftNode;
import io.microraft.executor.RaftNodeExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// The requests to the engine for the read index. All reads that wait at the same time share one.
///
/// If a query reaches the engine while another one waits for its heartbeats, it joins that round. But those
/// heartbeats may have been sent, and even answered, earlier. An old acknowledgement could release the
/// younger query, and a deposed leader would answer it with stale data. So the engine never holds more than
/// one query; later ones share the next round. For the engine's thread.
final class ReadIndexRounds {
    private final RaftNode node;
    private final RaftNodeExecutor thread;
    private List<Waiting> next = new ArrayList<>();
    private boolean underWay;

    private record Waiting(LongConsumer index, Runnable refused) {}

    ReadIndexRounds(RaftNode node, RaftNodeExecutor thread) {
        this.node = node;
        this.thread = thread;
    }

    void ask(LongConsumer index, Runnable refused) {
        next.add(new Waiting(index, refused));
        startRound();
    }

    private void startRound() {
        if (underWay || next.isEmpty()) {
            return;
        }
        List<Waiting> round = next;
        next = new ArrayList<>();
        underWay = true;
        var _ = node.query(
                        EngineStateMachine.ReadBarrier.INSTANCE,
                        QueryPolicy.LINEARIZABLE,
                        Optional.empty(),
                        Optional.empty())
                .whenComplete((answer, fault) -> complete(round, answer, fault));
    }

    private void complete(List<Waiting> round, Ordered<Object> answer, Throwable fault) {
        underWay = false;
        for (Waiting waiting : round) {
            if (fault == null) {
                waiting.index().accept(answer.getCommitIndex());
            } else {
                waiting.refused().run();
            }
        }
        // Not called directly, because the engine is still busy with this round.
        thread.submit(this::startRound);
    }
}
