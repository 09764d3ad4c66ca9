package io.muster.keyspace.server.raft.engine;

import io.muster.keyspace.server.log.DamagedSnapshot;
import io.muster.keyspace.server.log.Snapshot;
import io.muster.keyspace.server.log.SnapshotContent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The source of a snapshot's bytes: an immutable image of the state until it is saved, then a file.
final class SnapshotSource {
    private volatile @Nullable SnapshotContent image;
    private volatile @Nullable Snapshot saved;
    private volatile @Nullable DamagedSnapshot damage;

    private SnapshotSource(@Nullable SnapshotContent image, @Nullable Snapshot saved) {
        this.image = image;
        this.saved = saved;
    }

    static SnapshotSource of(SnapshotContent image) {
        return new SnapshotSource(image, null);
    }

    static SnapshotSource of(Snapshot saved) {
        return new SnapshotSource(null, saved);
    }

    /// A source for a snapshot that is still arriving from another member.
    static SnapshotSource incoming() {
        return new SnapshotSource(null, null);
    }

    /// The image to save; null when it is saved.
    @Nullable
    SnapshotContent image() {
        return image;
    }

    /// The file; null while the snapshot is not saved.
    @Nullable
    Snapshot saved() {
        return saved;
    }

    void savedAs(Snapshot snapshot) {
        saved = snapshot;
        image = null;
    }

    /// The damage that was found in the file; null when none was found.
    @Nullable
    DamagedSnapshot damage() {
        return damage;
    }

    /// One of `count` equal parts; null while the snapshot is not saved, and once its file is known to be
    /// damaged.
    byte @Nullable [] part(int number, int count) throws IOException {
        Snapshot file = saved;
        if (file == null || damage != null) {
            return null;
        }
        int from = (int) ((long) file.length() * number / count);
        int to = (int) ((long) file.length() * (number + 1) / count);
        try {
            return file.read(from, to - from);
        } catch (DamagedSnapshot found) {
            damage = found;
            return null;
        }
    }
}
