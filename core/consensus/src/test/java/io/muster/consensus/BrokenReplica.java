package io.muster.consensus;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.storage.SnapshotContent;
import java.io.InputStream;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/// A replica that can do nothing but fail.
record BrokenReplica(RuntimeException broken) implements Replica {
    @Override
    public Instant stamp(BooleanSupplier clockBeingSet) {
        return Instant.EPOCH;
    }

    @Override
    public void apply(Operation.Batch batch, long raftIndex) {
        throw broken;
    }

    @Override
    public void groupChanged() {}

    @Override
    public SnapshotContent snapshot(long raftIndex) {
        throw broken;
    }

    @Override
    public int clusterVersion() {
        return ClusterRecord.LATEST_VERSION;
    }

    @Override
    public Runnable load(InputStream snapshot, long length, long raftIndex) {
        throw broken;
    }
}
