package io.muster.keyspace.server.raft.engine;

import io.muster.keyspace.server.log.Snapshot;
import io.muster.keyspace.server.log.SnapshotDraft;
import io.muster.keyspace.server.log.SnapshotMeta;
import io.muster.keyspace.server.log.Storage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// A snapshot that arrives from another member. Its parts are written to the file in order, as they arrive.
/// Only a part that arrives early waits on the heap. For the engine's thread.
final class IncomingSnapshot {
    private final Storage storage;
    private final SnapshotMeta meta;
    private final int count;
    private final SnapshotDraft draft;
    private final SnapshotSource source = SnapshotSource.incoming();
    private final Map<Integer, SnapshotPart> early = new HashMap<>();
    private int written;

    /// @param count the number of parts
    IncomingSnapshot(Storage storage, SnapshotMeta meta, int count) throws IOException {
        this.storage = storage;
        this.meta = meta;
        this.count = count;
        this.draft = storage.begin(meta);
    }

    long index() {
        return meta.index();
    }

    /// Adds a part that has not been added before.
    ///
    /// @return whether all parts have arrived
    boolean add(SnapshotPart part) throws IOException {
        early.put(part.number(), part);
        for (SnapshotPart next = early.remove(written); next != null; next = early.remove(written)) {
            byte[] bytes = next.received();
            if (bytes == null) {
                throw new IllegalStateException("part " + written + " of the snapshot at " + index() + " is empty");
            }
            draft.write(bytes);
            next.writtenTo(source);
            written++;
        }
        return written == count;
    }

    /// Makes the snapshot durable. It can then be read.
    Snapshot save() throws IOException {
        Snapshot saved = storage.save(draft);
        source.savedAs(saved);
        return saved;
    }

    /// Drops the snapshot.
    void discard() throws IOException {
        draft.discard();
    }
}
