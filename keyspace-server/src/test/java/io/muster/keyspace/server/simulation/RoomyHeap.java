package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.raft.Heap;

/// A heap with room for everything.
record RoomyHeap() implements Heap {
    @Override
    public long mostBytes() {
        return 1L << 40;
    }

    @Override
    public long usedBytes() {
        return 0;
    }

    @Override
    public long liveBytes() {
        return 0;
    }

    @Override
    public void collect() {}
}
