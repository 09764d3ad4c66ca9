package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.RaftRole;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Member 2 asks a member for its vote, and gets it.
class GrantedVoteTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);

    private final BenchNode bench = BenchNode.founded();

    /// Why the remedies are there. If this fails, the engine has learned it, and they can go.
    @Test
    void theEngineAloneCallsTheNextElectionAtOnce() {
        voteForSecond();
        heartbeat();
        assertEquals(2, bench.lastSent(PreVoteRequest.class).getTerm());
        bench.receive(preVote(1));
        assertEquals(RaftRole.CANDIDATE, bench.node.state().role(), "by a pre-vote for the term that has begun");
        assertEquals(2, bench.node.state().term());
    }

    @Test
    void theOutcomeIsWaitedFor() {
        GrantedVote vote = new GrantedVote(1, bench.clock, ELECTION.toMillis());
        voteForSecond();
        heartbeat();
        RaftMessage answer = bench.lastSent(VoteResponse.class);
        RaftMessage next = bench.lastSent(PreVoteRequest.class);
        assertFalse(vote.holdsBack(2, next), "it gave nobody its vote");
        assertFalse(vote.holdsBack(2, answer));
        assertTrue(vote.holdsBack(2, next));
        bench.clock.advance(ELECTION);
        assertFalse(vote.holdsBack(2, next));
    }

    @Test
    void aVoteThatWasRefusedIsNotWaitedFor() {
        GrantedVote vote = new GrantedVote(1, bench.clock, ELECTION.toMillis());
        assertFalse(vote.holdsBack(
                2,
                MODELS.createVoteResponseBuilder()
                        .setGroupId(MessageKind.GROUP)
                        .setSender(BenchNode.SELF)
                        .setTerm(1)
                        .setGranted(false)
                        .build()));
        assertFalse(vote.holdsBack(
                2,
                MODELS.createPreVoteRequestBuilder()
                        .setGroupId(MessageKind.GROUP)
                        .setSender(BenchNode.SELF)
                        .setTerm(2)
                        .build()));
    }

    @Test
    void ofThoseWhoAskTogetherTheLowestIdGoesFirstOnce() {
        GrantedVote vote = new GrantedVote(2, bench.clock, ELECTION.toMillis());
        RaftMessage request = MODELS.createPreVoteRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(2)
                .build();
        vote.holdsBack(3, preVote(2));
        assertFalse(vote.ignores(preVote(2)), "the other has a higher id");
        vote.holdsBack(1, preVote(2));
        assertTrue(vote.ignores(preVote(2)));
        vote.holdsBack(1, request);
        vote.holdsBack(1, preVote(2));
        assertFalse(vote.ignores(preVote(2)), "it has let the other go first");
        assertFalse(vote.ignores(MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(2)
                .setLogEntries(List.of())
                .build()));
        vote.holdsBack(1, preVote(3));
        assertTrue(vote.ignores(preVote(3)), "there was a leader in between");
    }

    @Test
    void onlyAPreVoteForTheNextTermCounts() {
        assertTrue(MessageFilter.isStale(preVote(1), 1));
        assertFalse(MessageFilter.isStale(preVote(2), 1));
    }

    private void voteForSecond() {
        bench.receive(MODELS.createVoteRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setSticky(true)
                .build());
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    private void heartbeat() {
        new HeartbeatTask(bench.node).run();
        bench.tasks.runAll();
    }

    private static PreVoteResponse preVote(int term) {
        return MODELS.createPreVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(term)
                .setGranted(true)
                .build();
    }
}
