package io.muster.keyspace.wire;

import io.muster.keyspace.store.HistorySlot;
import io.muster.keyspace.store.Tree;
import java.util.List;

/// The store of an original etcd, as its snapshots contain it. Since etcd 2, the keys of clients are below
/// `/1`; before, they are at the root.
///
/// @param root the whole tree
/// @param index the index of the last change
/// @param history the last events, with the keys as in the tree; without a gap up to `index`, or empty
public record SavedStore(Tree.Directory root, long index, List<HistorySlot> history) {
    public SavedStore {
        history = List.copyOf(history);
    }
}
