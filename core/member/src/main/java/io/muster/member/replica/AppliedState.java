package io.muster.member.replica;

import io.muster.keyspace.wire.V3Mark;
import io.muster.storage.SnapshotContent;

/// A member's whole state after one log entry.
///
/// @param index the Raft index of the last batch or loaded snapshot
/// @param fingerprint that of the batch; 0 after a snapshot
public record AppliedState(long index, long fingerprint, long v2Index, V3Mark mark, SnapshotContent content)
        implements AutoCloseable {
    @Override
    public void close() {
        content.release();
    }
}
