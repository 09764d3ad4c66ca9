package io.muster.keyspace.server.raft.engine;

import io.muster.keyspace.server.log.SnapshotContent;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/// The state that the log's entries change, as the engine sees it. Called on the engine's thread only. Any
/// exception stops the member, because its state would be wrong.
public interface Replica {
    /// The time stamp for a batch that is about to be appended.
    ///
    /// @param clockBeingSet whether an entry that is not applied yet sets the log's clock
    Instant stamp(BooleanSupplier clockBeingSet);

    /// Applies a committed batch.
    ///
    /// @param raftIndex the index of its entry
    void apply(Operation.Batch batch, long raftIndex);

    /// The leader, the term or this member's role may have changed, or the leader has become able to serve.
    void groupChanged();

    /// The present state. Its bytes can be written on any thread and at any later time.
    ///
    /// @param raftIndex the last applied entry
    SnapshotContent snapshot(long raftIndex);

    /// Replaces the state with that of a snapshot.
    ///
    /// @param length the length of the snapshot in bytes
    void restore(InputStream snapshot, long length) throws IOException;
}
