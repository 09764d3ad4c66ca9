package io.muster.keyspace.store;

import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterRecord;
import java.time.Instant;
import java.util.List;

/// The complete state of a store at one moment, which is the content of a snapshot. It is immutable, so any
/// thread can encode it while the store continues.
///
/// @param index the index of the last change
/// @param logTime the latest applied time stamp
/// @param members the known members of the cluster, including removed ones
/// @param history the last events, up to `index`; part of the image so that a client's `waitIndex` still
///     works after a restart
/// @param access the state of access control
/// @param cluster the cluster version and the history ID
public record StoreImage(
        long index,
        Instant logTime,
        Tree.Directory root,
        ClusterMembers members,
        List<HistorySlot> history,
        Access access,
        ClusterRecord cluster) {
    public StoreImage {
        history = List.copyOf(history);
    }

    /// An image of a cluster whose version has not been raised.
    public StoreImage(
            long index,
            Instant logTime,
            Tree.Directory root,
            ClusterMembers members,
            List<HistorySlot> history,
            Access access) {
        this(index, logTime, root, members, history, access, ClusterRecord.INITIAL);
    }

    public StoreImage withCluster(ClusterRecord other) {
        return new StoreImage(index, logTime, root, members, history, access, other);
    }
}
