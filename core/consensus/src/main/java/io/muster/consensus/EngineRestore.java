package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.persistence.RestoredRaftState;
import io.muster.common.os.Reason;
import io.muster.storage.LogRecord;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// The conversion of the state recovered from disk into the engine's state.
///
/// The engine gets only the end of the log. The entries between that and the snapshot may be as large as the state, so
/// they are applied straight from the disk.
final class EngineRestore {
    private static final RaftModelFactory MODELS = new GroupChangeEntry.Models();

    private final Storage storage;
    private final SnapshotMeta.Group founders;
    private final long snapshotIndex;
    private final long engineAfter;

    EngineRestore(Storage storage) {
        this.storage = storage;
        List<Long> ids = storage.identity().founders();
        this.founders = new SnapshotMeta.Group(0, ids, ids);
        this.snapshotIndex = snapshot().index();
        this.engineAfter = storage.recovered().entriesAfter();
    }

    /// Makes the engine continue from the recovered state, or start empty when the member is new.
    RaftNode.RaftNodeBuilder begin(RaftNode.RaftNodeBuilder builder) {
        long id = storage.identity().memberId();
        RaftEndpoint self = new MemberEndpoint(id);
        LogRecord.Vote vote = storage.recovered().vote();
        if (vote.term() == 0) {
            return builder.setLocalEndpoint(self)
                    .setInitialGroupMembers(viewOf(founders).getMembers());
        }
        SnapshotMeta start = startOfEngineLog();
        return builder.setRestoredState(new RestoredRaftState(
                MODELS.createRaftEndpointPersistentStateBuilder()
                        .setLocalEndpoint(self)
                        // Later entries change this themselves. With any other value, the engine would write down
                        // the difference before it has a store.
                        .setVoting(start.group().voters().contains(id))
                        .build(),
                viewOf(founders),
                MODELS.createRaftTermPersistentStateBuilder()
                        .setTerm(Math.toIntExact(vote.term()))
                        .setVotedFor(vote.votedFor() == 0 ? null : new MemberEndpoint(vote.votedFor()))
                        .build(),
                start.index() == 0 ? null : SnapshotMarks.of(start, viewOf(start.group())),
                storage.recovered().entries().stream()
                        .map(TransferMessages::entry)
                        .toList()));
    }

    /// Brings the replica to the place where the engine's log begins. For the engine's thread.
    void recover(EngineStateMachine machine) {
        machine.recover(storage.recovered().snapshot());
        replay(entry -> machine.replay(entry.index(), Operation.decode(entry.payload())));
    }

    private RaftGroupMembersView viewOf(SnapshotMeta.Group group) {
        return storage.recovered().lacking()
                ? FormerSoleVoter.atStart(group, storage.identity().memberId())
                : SnapshotMarks.view(group);
    }

    private SnapshotMeta snapshot() {
        return storage.recovered().snapshot().map(Snapshot::meta).orElse(new SnapshotMeta(0, 0, founders));
    }

    private SnapshotMeta startOfEngineLog() {
        SnapshotMeta[] last = {snapshot()};
        replay(entry -> {
            SnapshotMeta.Group group = Operation.decode(entry.payload()) instanceof GroupChangeEntry change
                    ? new SnapshotMeta.Group(
                            entry.index(),
                            SnapshotMarks.ids(change.getMembers()),
                            SnapshotMarks.ids(change.getVotingMembers()))
                    : last[0].group();
            last[0] = new SnapshotMeta(entry.index(), entry.term(), group);
        });
        return last[0];
    }

    private void replay(Consumer<LogRecord.Entry> to) {
        try {
            storage.log().replay(snapshotIndex, engineAfter, to);
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read the log in " + storage.log().directory() + ": " + Reason.of(e), e);
        }
    }
}
