package io.muster.member.v3;

import io.muster.common.bytes.ByteSlice;
import io.muster.keyspace.Command;
import io.muster.mvcc.EntryRules;
import java.time.Instant;
import java.util.List;

/// The part of a log entry that is for the v3 store.
///
/// @param previous the index of the entry for that store before this one
/// @param time by the store's clock
/// @param leastRevision the revision to continue at after a restore or forced start; otherwise 0
/// @param v2Auth whether v2 auth is enabled after the entry
/// @param clusterVersion the cluster version after the entry
public record V3Entry(
        long index,
        long previous,
        Instant time,
        List<Command.V3> commands,
        long leastRevision,
        boolean v2Auth,
        int clusterVersion) {
    private static final int OVERHEAD = 128;

    public EntryRules rules() {
        return new EntryRules(clusterVersion, v2Auth);
    }

    /// Roughly its size on the heap.
    public long weight() {
        long own = 0;
        long shared = 0;
        for (Command.V3 command : commands) {
            own += command.content().size();
            // The whole log entry, which may have v2 commands too.
            shared = command.content() instanceof ByteSlice slice ? slice.array().length : shared;
        }
        return OVERHEAD * (1L + commands.size()) + Math.max(own, shared);
    }
}
