package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.RaftRole;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A member leads in term 1, follows member 3 in term 2, and leads again in term 3, when an acknowledgement that was
/// meant for term 1 comes in at last.
class StaleAcknowledgementTest {
    private final BenchNode bench = BenchNode.founded();

    @Test
    void itCommitsNothing() {
        leadAgain();
        bench.receive(acknowledgement(1));
        assertEquals(0, bench.inner().commitIndex());
        assertEquals(0, bench.inner().matchIndex(SECOND));
    }

    @Test
    void theSameAcknowledgementInTheCurrentTermCommits() {
        leadAgain();
        bench.receive(acknowledgement(3));
        assertEquals(2, bench.inner().commitIndex());
    }

    private void leadAgain() {
        bench.elect(1);
        // Its own entries of term 1 give way to those of the leader of term 2.
        bench.receive(MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(2)
                .setLogEntries(List.of(BenchNode.entry(1, 2)))
                .build());
        bench.node.leader(null);
        bench.node.runPreVote();
        bench.elect(3);
        assertEquals(RaftRole.LEADER, bench.node.state().role());
    }

    // Member 2 had that much of the log of term 1, all of which may be gone.
    private static AppendEntriesSuccessResponse acknowledgement(int term) {
        return MODELS.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(term)
                .setLastLogIndex(2)
                .build();
    }
}
