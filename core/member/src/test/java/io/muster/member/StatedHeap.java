package io.muster.member;

import io.muster.member.health.Heap;
import java.util.concurrent.atomic.AtomicInteger;

/// A heap that is as full as a test says, once somebody collects.
public final class StatedHeap implements Heap {
    public final AtomicInteger collections = new AtomicInteger();
    public final AtomicInteger looks = new AtomicInteger();
    volatile Runnable duringCollection = () -> {};
    private final long most;
    private volatile int keptPercent;
    private volatile int garbagePercent;
    private volatile long live;

    StatedHeap() {
        this(100L << 20);
    }

    public StatedHeap(long most) {
        this.most = most;
    }

    /// From now on so much is still in use after a collection.
    void keep(int percent) {
        keptPercent = percent;
    }

    /// From now on so much is in use until somebody collects.
    public void holdGarbage(int percent) {
        garbagePercent = percent;
    }

    /// So much was in use after the last collection.
    public void holdLive(int percent) {
        live = most / 100 * percent;
    }

    @Override
    public long mostBytes() {
        return most;
    }

    /// Full of garbage unless nothing is kept.
    @Override
    public long usedBytes() {
        looks.incrementAndGet();
        return keptPercent == 0 ? most / 100 * garbagePercent : most;
    }

    @Override
    public long liveBytes() {
        return live;
    }

    @Override
    public void collect() {
        duringCollection.run();
        collections.incrementAndGet();
        garbagePercent = 0;
        live = most / 100 * keptPercent;
    }
}
