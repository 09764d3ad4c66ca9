package io.muster.consensus;

import java.util.Map;

/// The progress of the log, as one member knows it.
///
/// @param voteId the member that this one voted for in this term; 0 for none
/// @param committed the committed Raft index
/// @param matched by member, the last Raft index at which its log certainly matches; empty unless this
///     member leads
public record RaftProgress(long voteId, long committed, Map<Long, Long> matched) {
    public RaftProgress {
        matched = Map.copyOf(matched);
    }
}
