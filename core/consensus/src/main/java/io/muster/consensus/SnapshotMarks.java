package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotEntry;
import io.muster.storage.SnapshotMeta;
import java.util.Collection;
import java.util.List;

/// The engine's snapshots. Each only marks a place in the log: an index, a term and a group. The state never passes
/// through the engine, see [StateTransfer].
final class SnapshotMarks {
    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private SnapshotMarks() {}

    static SnapshotEntry of(SnapshotMeta meta) {
        return of(meta, view(meta.group()));
    }

    static SnapshotEntry of(SnapshotMeta meta, RaftGroupMembersView group) {
        return MODELS.createSnapshotEntryBuilder()
                .setIndex(meta.index())
                .setTerm(Math.toIntExact(meta.term()))
                .setSnapshotChunks(List.of())
                .setGroupMembersView(group)
                .build();
    }

    static RaftGroupMembersView view(SnapshotMeta.Group group) {
        List<RaftEndpoint> voters = endpoints(group.voters());
        return MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(group.sinceIndex())
                .setMembers(AbsentVoter.with(endpoints(group.members()), voters))
                .setVotingMembers(AbsentVoter.with(voters, voters))
                .build();
    }

    static SnapshotMeta.Group group(RaftGroupMembersView view) {
        return new SnapshotMeta.Group(view.getLogIndex(), ids(view.getMembers()), ids(view.getVotingMembers()));
    }

    static List<Long> ids(Collection<RaftEndpoint> members) {
        return AbsentVoter.without(members).stream().map(MemberEndpoint::idOf).toList();
    }

    private static List<RaftEndpoint> endpoints(List<Long> ids) {
        return ids.stream().map(id -> (RaftEndpoint) new MemberEndpoint(id)).toList();
    }
}
