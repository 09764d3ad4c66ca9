package io.muster.member.replica;

import io.muster.keyspace.store.StoreImage;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import org.jspecify.annotations.Nullable;

/// A state that this process has just written as a snapshot and still has in memory. The member that starts from
/// that snapshot need not read it.
public final class WrittenState {
    private final SnapshotMeta meta;
    private @Nullable StoreImage image;

    public WrittenState(SnapshotMeta meta, StoreImage image) {
        this.meta = meta;
        this.image = image;
    }

    /// The state in the newest snapshot of a storage; null when this is another one, or has v3 data.
    /// Forgets the state, so that it
    /// does not stay in memory when the keyspace changes.
    public @Nullable StoreImage takeFor(Storage storage) {
        StoreImage taken = image;
        image = null;
        boolean isNewest = storage.recovered()
                .snapshot()
                .filter(newest -> newest.meta().equals(meta) && newest.v3().isEmpty())
                .isPresent();
        return isNewest ? taken : null;
    }
}
