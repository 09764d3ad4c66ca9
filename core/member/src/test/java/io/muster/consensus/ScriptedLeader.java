package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.SELF;
import static io.muster.consensus.BenchNode.THIRD;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.fixture.StoreImages;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The leader of one term, played by the test. It sends snapshots as a version 1 build does.
record ScriptedLeader(RaftEndpoint endpoint, int term) {
    /// A snapshot that it has.
    ///
    /// @param index the last entry in it
    /// @param term that of this entry
    record State(long index, int term, List<SnapshotPart> parts) {
        /// One of entries of term 1, in which the key /a has that value.
        ///
        /// @param count into how many parts it is cut
        static State of(long index, String value, int count) throws IOException {
            Store store = new Store(1000);
            store.apply(new Entry(Instant.EPOCH, List.of(new Command.Set(Key.of("/a"), false, value, null, false))));
            byte[] bytes = StoreImages.encode(store.image());
            List<SnapshotPart> parts = new ArrayList<>();
            for (int number = 0; number < count; number++) {
                int from = bytes.length * number / count;
                int to = bytes.length * (number + 1) / count;
                parts.add(SnapshotPart.of(Arrays.copyOfRange(bytes, from, to), null));
            }
            return new State(index, 1, parts);
        }
    }

    /// Says that it has a snapshot, and answers the follower's questions until that has installed it.
    void install(State state, ScriptedMember follower) throws IOException, InterruptedException {
        follower.receive(snapshot(state).build());
        while (follower.awaitSent(RaftMessage.class, ScriptedLeader::isAboutSnapshots)
                instanceof InstallSnapshotResponse question) {
            follower.receive(part(state, question.getRequestedSnapshotChunkIndex()));
        }
    }

    private static boolean isAboutSnapshots(RaftMessage answer) {
        return answer instanceof InstallSnapshotResponse
                || (answer instanceof AppendEntriesSuccessResponse success && success.getLastLogIndex() > 0);
    }

    InstallSnapshotRequest part(State state, int number) {
        return part(state, number, true);
    }

    /// @param leads false for one that has lost the lead by now, though it knows of the term
    InstallSnapshotRequest part(State state, int number, boolean leads) {
        return snapshot(state)
                .setSenderLeader(leads)
                .setSnapshotChunk(MODELS.createSnapshotChunkBuilder()
                        .setTerm(state.term)
                        .setIndex(state.index)
                        .setSnapshotChunkIndex(number)
                        .setSnapshotChunkCount(state.parts.size())
                        .setGroupMembersView(members())
                        .setOperation(state.parts.get(number))
                        .build())
                .build();
    }

    private InstallSnapshotRequest.InstallSnapshotRequestBuilder snapshot(State state) {
        return MODELS.createInstallSnapshotRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(endpoint)
                .setTerm(term)
                .setSenderLeader(true)
                .setSnapshotTerm(state.term)
                .setSnapshotIndex(state.index)
                .setTotalSnapshotChunkCount(state.parts.size())
                .setSnapshottedMembers(List.of(endpoint))
                .setGroupMembersView(members());
    }

    /// @param committed up to which entry all is agreed on
    AppendEntriesRequest append(long previousIndex, int previousTerm, long committed, LogEntry... entries) {
        return MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(endpoint)
                .setTerm(term)
                .setPreviousLogIndex(previousIndex)
                .setPreviousLogTerm(previousTerm)
                .setCommitIndex(committed)
                .setLogEntries(List.of(entries))
                .build();
    }

    private static RaftGroupMembersView members() {
        return MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(0)
                .setMembers(List.of(SELF, SECOND, THIRD))
                .setVotingMembers(List.of(SELF, SECOND, THIRD))
                .build();
    }
}
