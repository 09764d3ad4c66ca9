package io.muster.member.apply;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.consensus.CheckpointInfo;
import io.muster.consensus.CheckpointSink;
import io.muster.consensus.CheckpointSource;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.health.DigestLog;
import io.muster.member.replica.ApplyObserver;
import io.muster.member.replica.Machine;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.member.v3.V3Entry;
import io.muster.storage.DamagedData;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import io.muster.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A member's v3 side, which is created at its first use: until then, no class of v3 is loaded and no thread runs. For
/// the engine's thread, unless stated otherwise.
public final class V3Replica {
    private static final long BACKLOG_BYTES = 16 << 20;

    private final Setup setup;
    private final long backlogMax;
    private volatile @Nullable V3Applier applier;
    private volatile @Nullable ReplicatedV3 log;
    private boolean replaying = true;
    private boolean closed;

    /// What the v3 side needs of its member.
    ///
    /// @param patienceNanos how long a request waits for the store
    /// @param raiseNanos how long a request waits for cluster version 3
    /// @param raise tries to raise the cluster version, on the engine's thread
    /// @param now the time by the v3 store's clock
    /// @param digests gets those of the v3 store
    /// @param damaged records damage that a read has found
    /// @param observers the observer of an entry, by its Raft index
    /// @param inUse see [io.muster.member.MemberStores#v3InUse]
    public record Setup(
            long self,
            Machine machine,
            Storage storage,
            RaftEngine engine,
            Store store,
            ReplicatedKeyspace keyspace,
            Outbox outbox,
            long patienceNanos,
            long raiseNanos,
            Runnable raise,
            Supplier<Instant> now,
            DigestLog digests,
            Consumer<DamagedData> damaged,
            LongFunction<ApplyObserver> observers,
            CompletableFuture<Void> inUse,
            MeterRegistry meters) {}

    public V3Replica(Setup setup) {
        this.setup = setup;
        this.backlogMax = Math.min(BACKLOG_BYTES, setup.machine.sizes().logBytes() / 4);
    }

    /// Opens the store if there is one. Call before the engine starts.
    ///
    /// @throws UnusableDataDir when the store is missing, or does not belong to the log
    public void recover() {
        Optional<Snapshot> snapshot = setup.storage.recovered().snapshot();
        if (snapshot.flatMap(Snapshot::v3).isPresent() || setup.machine.v3Disk().exists(setup.storage.v3())) {
            applier().recover(snapshot);
            if (applier().lastQueued() > 0) {
                setup.inUse.complete(null);
            }
        }
    }

    /// Call once the engine has applied the entries that it knew to be committed at its start.
    public void started() {
        replaying = false;
        V3Applier used = applier;
        if (used != null) {
            used.purge();
        }
    }

    /// May be called from any thread.
    public ReplicatedV3 log() {
        ReplicatedV3 known = log;
        return known == null ? newLog() : known;
    }

    /// May be called from any thread. Not a copy: each would stay in memory for as long as v3 is unused.
    public CompletableFuture<Void> inUse() {
        return setup.inUse;
    }

    public DigestLog digests() {
        return setup.digests;
    }

    /// Passes a committed entry to the store.
    ///
    /// @param results for the entry's commands; empty when nobody waits
    public void apply(V3Entry entry, List<CompletableFuture<Object>> results) {
        // A store that got ahead of the log on disk would skip the entries that a forced start puts in their place.
        setup.engine.flushThrough(entry.index());
        applier().apply(entry, results, replaying);
        // Before the entry is applied, because v2's admin routes must wait for it if it enables auth.
        setup.inUse.complete(null);
    }

    /// Why the store cannot apply entries, as the response to a write; null when it can. For any thread.
    public @Nullable Failure obstacle() {
        V3Applier used = applier;
        String cause = used == null ? null : used.obstacle();
        return cause == null ? null : new Failure(ErrorCode.RAFT_INTERNAL, cause, 0);
    }

    /// See [io.muster.consensus.Replica#appliedOnDisk].
    public long appliedOnDisk() {
        V3Applier used = applier;
        return used == null ? 0 : used.data().state().appliedIndex();
    }

    public boolean isBacklogged() {
        V3Applier used = applier;
        return used != null && used.backlog.bytes() > backlogMax;
    }

    public boolean advancesThroughLargeEntry() {
        V3Applier used = applier;
        return used != null && used.clock.standsStill();
    }

    public Duration applyDelay() {
        V3Applier used = applier;
        return used == null ? Duration.ZERO : used.backlog.slowness();
    }

    /// Whether the store has entries that the engine has not applied: after a crash, or from a snapshot.
    public boolean isAheadOf(V3Mark mark) {
        V3Applier used = applier;
        return used != null && used.lastQueued() > mark.index();
    }

    /// The content of a snapshot at the mark.
    ///
    /// @param whole whether to copy the store. It must then be at the mark; a store that is ahead stays local.
    public SnapshotContent snapshot(StoreImage image, V3Mark mark, boolean whole) {
        return applier().snapshot(image, mark, whole && !isAheadOf(mark));
    }

    /// Empty if the store is ahead of the mark.
    public CompletableFuture<Optional<CheckpointSource>> checkpoint(V3Mark mark) {
        return isAheadOf(mark)
                ? CompletableFuture.completedFuture(Optional.empty())
                : applier().checkpoint(mark);
    }

    /// May be called from any thread.
    public CheckpointSink receive(CheckpointInfo checkpoint) throws IOException {
        return applier().meters.timed(applier().data().checkpoints().receive(checkpoint));
    }

    /// May be called from any thread.
    public void discardReceived() {
        V3Applier used = applier;
        if (used != null) {
            used.data().checkpoints().discard();
        }
    }

    public void load(Snapshot snapshot, Runnable then) {
        applier().load(snapshot, then);
        setup.inUse.complete(null);
    }

    /// See [V3Applier#installed].
    public void installed() {
        V3Applier used = applier;
        if (used != null) {
            used.installed();
        }
    }

    /// Reads and checks the files of the store, if there is one. May be called from any thread.
    ///
    /// @param afterBytes gets the size of each piece that was read
    /// @throws DamagedData naming the file
    public void verify(LongConsumer afterBytes) {
        V3Applier used = applier;
        if (used != null) {
            used.data().verify(afterBytes);
        }
    }

    /// Call often.
    public void tick() {
        V3Applier used = applier;
        if (used != null) {
            used.tick();
        }
    }

    /// Flushes and closes the store. May be called from any thread.
    public void close() {
        V3Applier used;
        synchronized (this) {
            used = closed ? null : applier;
            closed = true;
        }
        if (used != null) {
            used.close();
        }
    }

    private synchronized ReplicatedV3 newLog() {
        if (log == null) {
            log = new ReplicatedV3(setup, applier());
        }
        return log;
    }

    private V3Applier applier() {
        V3Applier known = applier;
        return known == null ? newApplier() : known;
    }

    private synchronized V3Applier newApplier() {
        if (applier == null) {
            V3Applier created = new V3Applier(setup);
            if (closed) {
                created.close();
            }
            applier = created;
        }
        return applier;
    }
}
