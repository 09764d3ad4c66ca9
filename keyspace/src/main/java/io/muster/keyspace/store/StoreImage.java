package io.muster.keyspace.store;

import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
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
public record StoreImage(
        long index,
        Instant logTime,
        Tree.Directory root,
        ClusterMembers members,
        List<HistorySlot> history,
        Access access) {
    public StoreImage {
        history = List.copyOf(history);
    }
}
