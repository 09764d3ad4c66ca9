package io.muster.member;

import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.consensus.Replica;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.store.Store;
import io.muster.member.health.DiskSpaceWatch;
import io.muster.member.health.Heap;
import io.muster.member.health.MemoryQuorum;
import io.muster.member.health.MemoryWatch;
import io.muster.member.replica.LogClock;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.storage.Storage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;

/// The keyspace that an engine moves, as member 1, without the rest of a member.
public final class EngineKeyspace implements AutoCloseable {
    private final Outbox outbox;
    private final Store store = new Store(1000);
    private final ReplicatedKeyspace keyspace;
    private final ReplicatedState state;

    public EngineKeyspace(Outbox outbox, Duration patience) {
        this.outbox = outbox;
        LogClock clock = new LogClock(InstantSource.system(), System::nanoTime);
        this.keyspace = new ReplicatedKeyspace(
                1, store, clock, outbox, patience.toNanos(), patience.toNanos(), Scheduler.SYSTEM);
        this.state = new ReplicatedState(1, store, clock, keyspace);
    }

    public Replica replica() {
        return state;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /// Takes a frame that is not the engine's.
    public void receive(long from, byte kind, ByteBuffer frame) {
        keyspace.receive(from, kind, frame);
    }

    /// Has commands and reads served by that engine, which has space and memory for all of them.
    public void servedBy(RaftEngine engine, Storage storage) {
        DiskSpaceWatch space = new DiskSpaceWatch(
                1,
                storage,
                0,
                engine::group,
                outbox,
                Scheduler.SYSTEM,
                new ConditionList(System::nanoTime).add(BackgroundJob.DISK_WATCH),
                () -> {});
        var memory = new MemoryQuorum(
                new MemoryQuorum.Setup(1, store, () -> false, engine, outbox, Duration.ofSeconds(1), Scheduler.SYSTEM),
                new MemoryWatch(Heap.ofProcess(), () -> 0, Scheduler.SYSTEM, () -> {}));
        keyspace.servedBy(engine, space, memory);
    }

    @Override
    public void close() {
        keyspace.close();
    }
}
