package io.muster.member.backup;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The result of [BackupTarget#read].
public sealed interface TargetState {
    record Unreadable(String reason) implements TargetState {}

    /// What the target holds.
    ///
    /// @param heartbeat changes whenever a member writes a head
    /// @param superseded with a backup key, only the records that were written with it
    /// @param covered the timelines whose client writes the default has, including the default
    record Read(Content content, String heartbeat, List<Supersession> superseded, List<TimelineEnd> covered)
            implements TargetState {}

    /// How far the members of a history have uploaded.
    record TimelineEnd(long history, long index, Instant time) {}

    /// The client writes that no operator has chosen to drop.
    sealed interface Content {
        /// The timelines that a new, empty cluster would have to drop.
        List<String> timelines();
    }

    /// There are none.
    ///
    /// @param newest the newest timeline, if it can be restored all the same
    record Empty(Optional<Restorable> newest) implements Content {
        @Override
        public List<String> timelines() {
            return List.of();
        }
    }

    /// One timeline has them all.
    ///
    /// @param ancestors the other histories that it was restored or forced from, directly or not
    /// @param index the Raft index of its last entry
    /// @param lastWrite the Raft index of its last client write; 0 if it has had none since its restore
    /// @param time it has the writes that were acknowledged before this
    record Restorable(
            String timeline, long cluster, long history, Set<Long> ancestors, long index, long lastWrite, Instant time)
            implements Content {
        @Override
        public List<String> timelines() {
            return List.of(timeline);
        }
    }

    /// No timeline has them all, or that one is damaged or has another key.
    record Unusable(String reason, List<String> timelines) implements Content {}
}
