package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.RaftGroupMembersView;
import io.muster.host.loop.EventLoop;
import io.muster.storage.SnapshotMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Keeps a member that is receiving the log again from leading alone. It may once have been the only voter, as the
/// first member of its cluster or after a forced start, and passes through that group again. MicroRaft elects an only
/// voter without any message, so [EmptyLog] cannot prevent it. It does so at its start, and in a delayed task.
///
/// @param applies whether this member counts for no majority, and the engine knows no other voter
/// @param pause how long a delayed task is put off each time
record FormerSoleVoter(BooleanSupplier applies, EventLoop loop, Duration pause) {
    /// The group with which a member starts while it lacks the log. A later group change replaces it.
    static RaftGroupMembersView atStart(SnapshotMeta.Group group, long self) {
        RaftGroupMembersView view = SnapshotMarks.view(group);
        if (!group.voters().equals(List.of(self))) {
            return view;
        }
        List<RaftEndpoint> members = new ArrayList<>(view.getMembers());
        members.add(AbsentVoter.ABSENT);
        return new DefaultRaftModelFactory()
                .createRaftGroupMembersViewBuilder()
                .setLogIndex(view.getLogIndex())
                .setMembers(members)
                .setVotingMembers(List.of(new MemberEndpoint(self), AbsentVoter.ABSENT))
                .build();
    }

    /// The task to run instead of a delayed task of the engine's.
    Runnable instead(Runnable task) {
        return () -> {
            if (applies.getAsBoolean()) {
                loop.schedule(instead(task), pause.toNanos());
            } else {
                task.run();
            }
        };
    }
}
