package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.model.message.PreVoteResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A member with the longest log was away while others called elections, and asks for pre-votes in term 2.
class NewerTermTest {
    private final BenchNode bench = BenchNode.restored(1, 10, 1, List.of());

    /// Why the remedy is there. If this fails, the engine has learned it, and the remedy can go.
    @Test
    void theEngineAloneStaysInItsTerm() {
        bench.receive(refused(5));
        assertEquals(1, bench.node.state().term());
    }

    @Test
    void aRefusedPreVoteTellsTheNewerTerm() {
        MessageFilter.learnTerm(refused(5), bench.inner());
        assertEquals(5, bench.node.state().term());
    }

    /// It is refused for its log then, by a member whose term may be older.
    @Test
    void theTermThatItAskedForIsNoNews() {
        MessageFilter.learnTerm(refused(2), bench.inner());
        assertEquals(1, bench.node.state().term());
    }

    private static PreVoteResponse refused(int term) {
        return MODELS.createPreVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(term)
                .setGranted(false)
                .build();
    }
}
