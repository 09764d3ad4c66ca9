package io.muster.offline.etcd;

import io.muster.storage.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The Raft group of the original, as its log changes it.
final class EtcdGroup {
    private final SortedSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
    private final SortedSet<Long> learners = new TreeSet<>(Long::compareUnsigned);
    private long sinceIndex;

    EtcdGroup(List<Long> voters, List<Long> learners) {
        this.voters.addAll(voters);
        this.learners.addAll(learners);
    }

    /// Whether etcd rejected a change because of its learners. It allows one; only etcd 3.6 can be set to more, and
    /// its accepted changes are read from the bbolt file.
    boolean rejects(MemberEntry change) {
        return change.promotes()
                ? !learners.contains(change.member())
                : change.kind() == MemberEntry.ADD_LEARNER && !learners.isEmpty();
    }

    EtcdGroup copy() {
        return new EtcdGroup(List.copyOf(voters), List.copyOf(learners));
    }

    void apply(MemberEntry change, long raftIndex) {
        if (change.kind() == MemberEntry.UPDATE) {
            return;
        }
        sinceIndex = raftIndex;
        voters.remove(change.member());
        learners.remove(change.member());
        if (change.kind() == MemberEntry.ADD) {
            voters.add(change.member());
        } else if (change.kind() == MemberEntry.ADD_LEARNER) {
            learners.add(change.member());
        }
    }

    SortedSet<Long> learners() {
        return learners;
    }

    /// The group with its latest change, committed or not, as Raft counts votes.
    ///
    /// @param raftIndex the last committed entry, after which no group can have begun
    SnapshotMeta.Group asOf(long raftIndex) {
        List<Long> members = new ArrayList<>(voters);
        members.addAll(learners);
        return new SnapshotMeta.Group(Math.min(sinceIndex, raftIndex), members, List.copyOf(voters));
    }
}
