package io.muster.keyspace.server.simulation;

import io.muster.member.health.Heap;
import java.util.function.LongSupplier;

/// A heap that holds nothing but the member's v2 keys, and no garbage.
final class SimulatedHeap implements Heap {
    private static final long UNLIMITED = 1L << 40;

    private final LongSupplier keyBytes;
    private long mostBytes = UNLIMITED;

    SimulatedHeap(LongSupplier keyBytes) {
        this.keyBytes = keyBytes;
    }

    void limitTo(long bytes) {
        mostBytes = bytes;
    }

    void enlarge() {
        mostBytes = UNLIMITED;
    }

    boolean isLimited() {
        return mostBytes != UNLIMITED;
    }

    @Override
    public long mostBytes() {
        return mostBytes;
    }

    @Override
    public long usedBytes() {
        return keyBytes.getAsLong();
    }

    @Override
    public long liveBytes() {
        return usedBytes();
    }

    @Override
    public void collect() {}
}
