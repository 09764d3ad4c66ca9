package io.muster.storage;

import java.util.List;

/// The place of a snapshot in the log.
///
/// @param index the Raft index of its last entry
/// @param term the Raft term of that entry
/// @param group the members as of that entry
public record SnapshotMeta(long index, long term, Group group) {
    /// The index of the snapshot that a restore writes. A running member never takes one that early.
    public static final long RESTORED_INDEX = 1;

    /// The members of a Raft group.
    ///
    /// @param sinceIndex the Raft index of the entry that created this group; 0 for the founders
    /// @param members the ids of all members
    /// @param voters the ids of the voters
    public record Group(long sinceIndex, List<Long> members, List<Long> voters) {
        public Group {
            members = List.copyOf(members);
            voters = List.copyOf(voters);
        }
    }
}
