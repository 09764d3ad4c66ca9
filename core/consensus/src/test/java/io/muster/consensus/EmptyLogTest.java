package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import io.muster.storage.LogRecord;
import io.muster.storage.Storage;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member of three begins without a log: it is new, or has lost its disk.
class EmptyLogTest {
    private final BenchNode bench = BenchNode.founded();
    private final EmptyLog emptyLog = new EmptyLog(bench.inner(), recovered(new LogRecord.Vote(0, 0)), _ -> {});

    /// Why the remedy is there: member 3 may have entry 11, which was acknowledged because this one had it too.
    @Test
    void theEngineAloneVotesForWhoeverHasALog() {
        bench.receive(vote(SECOND, 3, 2, 10));
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    @Test
    void itDoesNotVoteForOneWhoHasALog() {
        hear(preVote(SECOND, 3, 2, 10));
        hear(vote(SECOND, 3, 2, 10));
        assertEquals(List.of(), bench.sent);
        assertEquals(0, bench.node.state().term());
    }

    /// Two members that lost their disks must not begin anew beside one that still has the log.
    @Test
    void onceItHasHeardOfALogItNeitherStandsNorVotesForOneWithout() {
        assertTrue(emptyLog.counts());
        hear(preVote(SECOND, 3, 2, 10));
        assertFalse(emptyLog.counts());
        hear(preVote(THIRD, 1, 0, 0));
        hear(vote(THIRD, 1, 0, 0));
        hear(MODELS.createPreVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(1)
                .setGranted(true)
                .build());
        assertEquals(List.of(), bench.sent);
        assertEquals(0, bench.node.state().term());
    }

    /// The first leader is lost before it has sent anything. If the others did not vote for it when it comes back, a
    /// group of two would never have a leader again.
    @Test
    void whoeverElectedTheFirstLeaderCanElectTheNext() {
        hear(preVote(SECOND, 1, 0, 0));
        assertTrue(bench.lastSent(PreVoteResponse.class).isGranted());
        hear(vote(SECOND, 1, 0, 0));
        hear(vote(SECOND, 2, 1, 1));
        assertEquals(2, bench.lastSent(VoteResponse.class).getTerm());
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    /// The third member has an entry of that leader, and is heard first after a restart of all.
    @Test
    void whoeverElectedTheFirstLeaderAnswersToThatOneAlone() {
        hear(vote(SECOND, 1, 0, 0));
        bench.forgetSent();
        hear(preVote(THIRD, 2, 1, 1));
        assertEquals(List.of(), bench.sent);
        hear(preVote(SECOND, 2, 1, 2));
        assertTrue(bench.lastSent(PreVoteResponse.class).isGranted());
    }

    /// Another one without a log could have asked it while the others went on.
    @Test
    void aVoteForAnotherTellsNothingAboutALog() {
        hear(vote(THIRD, 3, 0, 0));
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
        hear(append(0, 0, 1, 5, 3, 9));
        assertFalse(emptyLog.counts());
    }

    @Test
    void itStillKnowsThatAfterARestart() {
        hear(vote(SECOND, 1, 0, 0));
        EmptyLog restarted = new EmptyLog(bench.inner(), recovered(new LogRecord.Vote(1, 2)), _ -> {});
        bench.tasks.withoutQueueing(() -> restarted.hear(vote(SECOND, 2, 1, 1), bench.node::handle));
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    /// Member 2 led term 1, and its election in term 2 was cut short by this member's restart.
    @Test
    void aLaterVoteDoesNotHideWhoWasElectedFirst() {
        EmptyLog restarted =
                new EmptyLog(bench.inner(), recovered(new LogRecord.Vote(1, 2), new LogRecord.Vote(2, 2)), _ -> {});
        bench.tasks.withoutQueueing(() -> restarted.hear(vote(SECOND, 3, 1, 1), bench.node::handle));
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    /// It led term 1 and lost power after it had sent its first entry, but before the fsync.
    @Test
    void aFirstLeaderThatLostItsOwnEntryStillVotes() {
        EmptyLog restarted = new EmptyLog(bench.inner(), recovered(new LogRecord.Vote(1, 1)), _ -> {});
        bench.tasks.withoutQueueing(() -> restarted.hear(vote(SECOND, 2, 1, 1), bench.node::handle));
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    /// The leader may have been replaced while this member was away, and this member have acknowledged what it has
    /// forgotten to the next one.
    @Test
    void untilAWriteOfItsOwnIsCommittedItAcknowledgesOnlyWhatTheOthersAgreedOn() {
        hear(append(0, 0, 1, 9, 3, 7));
        assertEquals(7, limitedResponse().getLastLogIndex());
        hear(append(9, 3, 10, 10, 4, 10));
        assertEquals(10, limitedResponse().getLastLogIndex());
        hear(append(10, 4, 11, 11, 4, 10));
        assertEquals(10, limitedResponse().getLastLogIndex());
        assertFalse(emptyLog.counts());

        emptyLog.ownWriteCommitted();
        assertEquals(11, limitedResponse().getLastLogIndex());
        assertTrue(emptyLog.counts());
        bench.node.leader(null);
        hear(vote(THIRD, 5, 4, 11));
        assertTrue(bench.lastSent(VoteResponse.class).isGranted());
    }

    @Test
    void itConfirmsNoLeaderForReads() {
        hear(append(0, 0, 1, 9, 3, 9));
        assertEquals(8, bench.lastSent(AppendEntriesSuccessResponse.class).getQuerySequenceNumber());
        assertEquals(0, limitedResponse().getQuerySequenceNumber());
        hear(append(11, 4, 12, 12, 4, 9));
        AppendEntriesFailureResponse failure = bench.lastSent(AppendEntriesFailureResponse.class);
        assertEquals(8, failure.getQuerySequenceNumber());
        assertEquals(0, ((AppendEntriesFailureResponse) emptyLog.limited(failure)).getQuerySequenceNumber());
        RaftMessage wanted = MODELS.createInstallSnapshotResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(BenchNode.SELF)
                .setTerm(4)
                .setSnapshotIndex(20)
                .setRequestedSnapshotChunkIndex(1)
                .setQuerySequenceNumber(8)
                .build();
        InstallSnapshotResponse sent = (InstallSnapshotResponse) emptyLog.limited(wanted);
        assertEquals(0, sent.getQuerySequenceNumber());
        assertEquals(1, sent.getRequestedSnapshotChunkIndex());
    }

    /// Without it there is no majority, and the leader knows all that was acknowledged.
    @Test
    void inAGroupOfTwoItCountsOnceItHasTheLog() {
        BenchNode pair = BenchNode.founded(List.of(BenchNode.SELF, SECOND));
        EmptyLog one = new EmptyLog(pair.inner(), recovered(new LogRecord.Vote(0, 0)), _ -> {});
        for (AppendEntriesRequest request : List.of(append(0, 0, 1, 9, 3, 9), append(9, 3, 10, 10, 4, 9))) {
            pair.tasks.withoutQueueing(() -> one.hear(request, message -> {
                pair.node.handle(message);
                one.limited(pair.lastSent(AppendEntriesSuccessResponse.class));
            }));
            assertEquals(request.getPreviousLogIndex() == 9, one.counts());
        }
    }

    /// The learner may have been promoted and have led a later term, with this member's forgotten vote.
    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void aThirdMemberEndsTheExemptionOfAGroupOfTwo(long commit) {
        BenchNode pair = BenchNode.founded(List.of(BenchNode.SELF, SECOND));
        EmptyLog one = new EmptyLog(pair.inner(), recovered(), _ -> {});
        GroupChangeEntry learner = new GroupChangeEntry(
                GroupStep.ADD_LEARNER,
                new MemberEndpoint(3),
                List.of(BenchNode.SELF, SECOND, THIRD),
                List.of(BenchNode.SELF, SECOND));
        AppendEntriesRequest request = MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(4)
                .setCommitIndex(commit)
                .setLogEntries(List.of(MODELS.createLogEntryBuilder()
                        .setIndex(1)
                        .setTerm(4)
                        .setOperation(learner)
                        .build()))
                .build();
        pair.tasks.withoutQueueing(() -> one.hear(request, message -> {
            pair.node.handle(message);
            one.limited(pair.lastSent(AppendEntriesSuccessResponse.class));
        }));
        assertEquals(1, pair.inner().lastIndex());
        assertFalse(one.counts());
    }

    private AppendEntriesSuccessResponse limitedResponse() {
        return (AppendEntriesSuccessResponse) emptyLog.limited(bench.lastSent(AppendEntriesSuccessResponse.class));
    }

    private void hear(RaftMessage message) {
        bench.tasks.withoutQueueing(() -> emptyLog.hear(message, bench.node::handle));
        bench.tasks.runAll();
    }

    private static Storage.Recovered recovered(LogRecord.Vote... votes) {
        return new Storage.Recovered(List.of(votes), Optional.empty(), List.of(), 0, false, Optional.empty());
    }

    private static RaftMessage preVote(RaftEndpoint candidate, int term, int lastTerm, long lastIndex) {
        return MODELS.createPreVoteRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(candidate)
                .setTerm(term)
                .setLastLogTerm(lastTerm)
                .setLastLogIndex(lastIndex)
                .build();
    }

    private static RaftMessage vote(RaftEndpoint candidate, int term, int lastTerm, long lastIndex) {
        return MODELS.createVoteRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(candidate)
                .setTerm(term)
                .setLastLogTerm(lastTerm)
                .setLastLogIndex(lastIndex)
                .setSticky(false)
                .build();
    }

    /// Entries of one term, sent by the leader of term 4.
    private static AppendEntriesRequest append(
            long previousIndex, int previousTerm, long first, long last, int term, long commit) {
        return MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(4)
                .setPreviousLogIndex(previousIndex)
                .setPreviousLogTerm(previousTerm)
                .setCommitIndex(commit)
                .setQuerySequenceNumber(8)
                .setLogEntries(LongStream.rangeClosed(first, last)
                        .mapToObj(index -> BenchNode.entry(index, term))
                        .toList())
                .build();
    }
}
