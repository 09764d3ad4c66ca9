package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.impl.task.HeartbeatTask;
import io.microraft.model.message.PreVoteRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A follower is restarted while member 2 leads.
class LostLeaderTest {
    private final BenchNode bench = BenchNode.restored(1, 10, 1, List.of());

    @Test
    void aLeaderThatIsSilentForTooLongIsMissed() {
        followSecond();
        heartbeat();
        assertEquals(0, preVotes());
        bench.clock.advance(Duration.ofHours(1));
        heartbeat();
        assertEquals(2, preVotes());
        heartbeat();
        assertEquals(2, preVotes());
    }

    private void heartbeat() {
        new HeartbeatTask(bench.node).run();
        bench.tasks.runAll();
    }

    private void followSecond() {
        bench.receive(MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setPreviousLogIndex(10)
                .setPreviousLogTerm(1)
                .setLogEntries(List.of())
                .build());
        bench.sent.clear();
    }

    private long preVotes() {
        return bench.sent.stream().filter(PreVoteRequest.class::isInstance).count();
    }
}
