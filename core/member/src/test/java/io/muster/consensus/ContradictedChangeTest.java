package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.SELF;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.muster.keyspace.fixture.StoreImages;
import io.muster.keyspace.store.Store;
import io.muster.storage.Storage;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member joins the group of two others. That it shall count reaches nobody but itself: the leader is lost, and the
/// next one, which knows nothing of it, sends a snapshot.
class ContradictedChangeTest {
    private static final List<RaftEndpoint> ALL = List.of(SELF, SECOND, THIRD);
    private static final List<RaftEndpoint> FOUNDERS = List.of(SECOND, THIRD);
    private static final long SNAPSHOT = 10;

    @TempDir
    private Path root;

    @Test
    void aLearnerWhosePromotionWasNeverAgreedOnIsALearnerAgain() throws Exception {
        try (ScriptedMember member = ScriptedMember.join(root)) {
            member.receive(append(
                    SECOND, 1, 0, List.of(BenchNode.entry(1, 1), change(2, GroupStep.ADD_LEARNER, FOUNDERS)), 2));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, answer -> answer.getLastLogIndex() == 2);
            member.engine().ownWriteCommitted();
            member.receive(append(SECOND, 1, 2, List.of(change(3, GroupStep.PROMOTE, ALL)), 2));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, answer -> answer.getLastLogIndex() == 3);
            member.receive(snapshot());
            var _ = member.awaitSent(
                    AppendEntriesSuccessResponse.class, answer -> answer.getLastLogIndex() == SNAPSHOT);
            assertEquals(Set.of(2L, 3L), member.engine().group().voters());

            member.receive(MODELS.createTriggerLeaderElectionRequestBuilder()
                    .setGroupId(MessageKind.GROUP)
                    .setSender(THIRD)
                    .setTerm(2)
                    .setLastLogTerm(1)
                    .setLastLogIndex(SNAPSHOT)
                    .build());
            member.receive(append(THIRD, 2, SNAPSHOT, List.of(), SNAPSHOT));
            RaftMessage next = member.awaitSent(
                    RaftMessage.class,
                    sent -> sent instanceof VoteRequest || sent instanceof AppendEntriesSuccessResponse);
            assertInstanceOf(AppendEntriesSuccessResponse.class, next, "it stands for election");
            assertEquals(2, next.getTerm());
            assertEquals(List.of(), member.halts());
        }
    }

    /// The state cannot be loaded, so the member halts between saving and installing the snapshot.
    @Test
    void entriesThatASavedSnapshotContradictsDoNotSurviveACrash() throws Exception {
        try (ScriptedMember member = ScriptedMember.start(root, 0)) {
            List<LogEntry> entries = LongStream.rangeClosed(1, SNAPSHOT + 2)
                    .mapToObj(index -> BenchNode.entry(index, 1))
                    .toList();
            member.receive(append(SECOND, 1, 0, entries, 0));
            var state = new ScriptedLeader.State(SNAPSHOT, 2, List.of(SnapshotPart.of(new byte[8], null)));
            member.receive(new ScriptedLeader(THIRD, 2).part(state, 0));
            Eventually.await("the halt", () -> !member.halts().isEmpty());
        }
        Storage.Recovered recovered = ScriptedMember.recovered(root);
        assertEquals(SNAPSHOT, recovered.snapshot().orElseThrow().meta().index());
        assertEquals(List.of(), recovered.entries());
    }

    private static LogEntry change(long index, GroupStep step, List<RaftEndpoint> voters) {
        return MODELS.createLogEntryBuilder()
                .setIndex(index)
                .setTerm(1)
                .setOperation(new GroupChangeEntry(step, new MemberEndpoint(1), ALL, voters))
                .build();
    }

    private static AppendEntriesRequest append(
            RaftEndpoint leader, int term, long previousIndex, List<LogEntry> entries, long commit) {
        return MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(leader)
                .setTerm(term)
                .setPreviousLogIndex(previousIndex)
                .setPreviousLogTerm(previousIndex == 0 ? 0 : 1)
                .setCommitIndex(commit)
                .setFlowControlSequenceNumber(1)
                .setLogEntries(entries)
                .build();
    }

    private static InstallSnapshotRequest snapshot() throws IOException {
        byte[] state = StoreImages.encode(new Store(1000).image());
        var group = MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(2)
                .setMembers(ALL)
                .setVotingMembers(FOUNDERS)
                .build();
        return MODELS.createInstallSnapshotRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(2)
                .setSenderLeader(true)
                .setSnapshotTerm(1)
                .setSnapshotIndex(SNAPSHOT)
                .setTotalSnapshotChunkCount(1)
                .setSnapshotChunk(MODELS.createSnapshotChunkBuilder()
                        .setTerm(1)
                        .setIndex(SNAPSHOT)
                        .setSnapshotChunkIndex(0)
                        .setSnapshotChunkCount(1)
                        .setGroupMembersView(group)
                        .setOperation(SnapshotPart.of(state, null))
                        .build())
                .setSnapshottedMembers(List.of(THIRD))
                .setGroupMembersView(group)
                .build();
    }
}
