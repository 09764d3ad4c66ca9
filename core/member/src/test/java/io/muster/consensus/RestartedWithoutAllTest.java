package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static io.muster.consensus.BenchNode.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import io.muster.storage.DataDir;
import io.muster.storage.FileDisk;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.SegmentSizes;
import io.muster.storage.Storage;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member has lost its disk, and is restarted again before its leader, that of term 4, has given it all of the log.
class RestartedWithoutAllTest {
    private static final ScriptedLeader LEADER = new ScriptedLeader(SECOND, 4);

    @TempDir
    private Path root;

    /// Entry 9 was acknowledged because this member and the leader had it. Member 3 has got as far as entry 6.
    @Test
    void withAPartOfTheLogItDoesNotVoteForOneWhoLacksWhatWasAcknowledged() throws Exception {
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(LEADER.append(0, 0, 9, entries(1, 5)));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == 5);
        }
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(vote(5, 3, 6));
            member.receive(LEADER.append(5, 3, 9, entries(6, 9)));
            assertInstanceOf(AppendEntriesSuccessResponse.class, answer(member));
        }
    }

    /// It may have voted in this term, perhaps for the leader.
    @Test
    void withNothingButATermItDoesNotVoteASecondTimeInIt() throws Exception {
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(LEADER.append(9, 3, 9));
            var _ = member.awaitSent(AppendEntriesFailureResponse.class, _ -> true);
        }
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(vote(4, 0, 0));
            member.receive(LEADER.append(0, 0, 9, entries(1, 5)));
            assertInstanceOf(AppendEntriesSuccessResponse.class, answer(member));
        }
    }

    @Test
    void onceAWriteOfItsOwnIsCommittedItVotesAlsoAfterARestart() throws Exception {
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(LEADER.append(0, 0, 9, entries(1, 9)));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == 9);
            member.engine().ownWriteCommitted();
            member.receive(LEADER.append(9, 3, 9, entry(10, 4)));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == 10);
        }
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(vote(5, 4, 10));
            assertTrue(assertInstanceOf(VoteResponse.class, answer(member)).isGranted());
            assertEquals(5, member.engine().status().term());
        }
    }

    /// The others are gone for good, and so is whatever they had.
    @Test
    void whoBeginsANewClusterAloneWaitsForNobody() throws Exception {
        try (ScriptedMember member = ScriptedMember.startEmpty(root)) {
            member.receive(LEADER.append(0, 0, 9, entries(1, 5)));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == 5);
        }
        try (Storage storage = open()) {
            assertTrue(storage.recovered().lacking());
            ForcedGroup.write(storage, Instant.EPOCH, List.of());
        }
        try (Storage storage = open()) {
            assertFalse(storage.recovered().lacking());
        }
    }

    private Storage open() {
        MemberIdentity identity = DataDir.inspect(root).orElseThrow();
        return Storage.open(
                DataDir.open(root, null, identity), new FileDisk(), SegmentSizes.DEFAULT, Retention.DEFAULT);
    }

    private static RaftMessage answer(ScriptedMember member) throws InterruptedException {
        return member.awaitSent(RaftMessage.class, sent -> !(sent instanceof PreVoteRequest));
    }

    private static RaftMessage vote(int term, int lastTerm, long lastIndex) {
        return MODELS.createVoteRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(term)
                .setLastLogTerm(lastTerm)
                .setLastLogIndex(lastIndex)
                .setSticky(false)
                .build();
    }

    private static LogEntry[] entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, 3))
                .toArray(LogEntry[]::new);
    }
}
