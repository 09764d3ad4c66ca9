package io.muster.keyspace.server.raft.engine;

import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.muster.keyspace.server.log.DamagedSnapshot;
import io.muster.keyspace.server.log.Snapshot;
import io.muster.keyspace.server.log.SnapshotDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replacement of a snapshot whose file turns out to be damaged while its parts are sent. Members that
/// lag behind need a snapshot, and the state in memory is sound. For the engine's thread.
///
/// The next snapshot must keep its distance, see [LogSizeTrigger]. So that a group without writes gets
/// there too, its leader adds empty entries.
final class SnapshotRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRenewal.class);

    private final EngineNode node;
    private final EngineStore store;
    private final SnapshotDirectory snapshots;
    private final int snapshotEntries;
    private long newestIndex;
    private boolean damaged;
    private boolean renewed;

    SnapshotRenewal(EngineNode node, EngineStore store, SnapshotDirectory snapshots, EngineSettings settings) {
        this.node = node;
        this.store = store;
        this.snapshots = snapshots;
        this.snapshotEntries = settings.snapshotEntries();
    }

    /// Call often.
    void tick() {
        SnapshotEntry newest = node.snapshot();
        if (newest.getIndex() != newestIndex) {
            newestIndex = newest.getIndex();
            renewed = damaged;
            damaged = false;
        }
        SnapshotSource source = sourceOf(newest);
        DamagedSnapshot damage = source == null ? null : source.damage();
        if (source == null || damage == null) {
            return;
        }
        if (!damaged) {
            damaged = true;
            putAside(source.saved(), damage);
        }
        // A disk that damages every snapshot must not get new ones forever.
        if (!renewed) {
            renew();
        }
    }

    private void putAside(@Nullable Snapshot file, DamagedSnapshot damage) {
        if (renewed) {
            LOG.error(
                    "{}, like the previous one: replace the disk; members that lag behind wait for the next snapshot",
                    damage.getMessage());
        } else {
            LOG.error("{}; taking another snapshot for the members that lag behind", damage.getMessage());
        }
        try {
            if (file != null) {
                snapshots.putAside(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void renew() {
        long applied = node.lastApplied();
        if (mayTakeAt(applied)) {
            var _ = node.node().takeSnapshot();
        } else if (node.isLeader() && node.lastIndex() == applied) {
            addEmptyEntries(applied);
        }
    }

    private void addEmptyEntries(long applied) {
        int count = 1;
        while (!mayTakeAt(applied + count) && (applied + count) % snapshotEntries != 0) {
            count++;
        }
        byte[] entry = Operation.NewTerm.INSTANCE.encoded();
        if (store.hasRoomFor((long) count * entry.length, count)) {
            for (int i = 0; i < count; i++) {
                var _ = node.node().replicate(Operation.NewTerm.INSTANCE);
            }
        }
    }

    private boolean mayTakeAt(long index) {
        return LogSizeTrigger.mayTakeAt(index, newestIndex, snapshotEntries);
    }

    // All parts have the same source.
    private static @Nullable SnapshotSource sourceOf(SnapshotEntry snapshot) {
        return snapshot.getOperation() instanceof List<?> chunks
                        && !chunks.isEmpty()
                        && chunks.getFirst() instanceof SnapshotChunk chunk
                        && chunk.getOperation() instanceof SnapshotPart part
                ? part.source()
                : null;
    }
}
