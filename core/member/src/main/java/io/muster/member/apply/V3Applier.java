package io.muster.member.apply;

import io.muster.common.os.Reason;
import io.muster.consensus.CheckpointSource;
import io.muster.host.loop.Scheduler;
import io.muster.host.process.ProcessMeters;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.v3.ApplyBacklog;
import io.muster.member.v3.ApplyClock;
import io.muster.member.v3.ApplyMeters;
import io.muster.member.v3.StoreBytes;
import io.muster.member.v3.V3Data;
import io.muster.member.v3.V3Defragmenter;
import io.muster.member.v3.V3Entry;
import io.muster.member.v3.V3Jobs;
import io.muster.member.v3.V3Log;
import io.muster.member.v3.V3Snapshot;
import io.muster.member.v3.V3Waiters;
import io.muster.member.v3.V3Written;
import io.muster.mvcc.Applied;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import io.muster.storage.UnusableDataDir;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings committed entries and received snapshots into the v3 store, in the order of the log, and reports the
/// results. Entries and snapshots come from the engine's thread; the rest may be called from any thread.
final class V3Applier {
    private static final Logger LOG = LoggerFactory.getLogger(V3Applier.class);
    private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();
    // A flush after each smaller burst would leave many small files.
    private static final long FLUSHED_BURST_BYTES = 8 << 20;

    private final V3Replica.Setup setup;
    private final V3Data data;
    private final V3Jobs jobs;
    final ApplyClock clock;
    private final V3Waiters waiters;
    private final V3Defragmenter defragmenter;
    final ApplyBacklog backlog;
    final ApplyMeters meters;
    private final List<V3Log.Listener> listeners = new CopyOnWriteArrayList<>();
    private final Queue<CompletableFuture<Void>> awaitingPurge = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean purging = new AtomicBoolean();
    // The open whole snapshots and checkpoints, which keep purged rows on disk.
    private final AtomicInteger copies = new AtomicInteger();
    private boolean reclaiming;
    private volatile long lastAppliedNanos;
    // Applied since the last pause.
    private final AtomicLong burstBytes = new AtomicLong();
    private volatile long lastQueued;
    private volatile long enabledUnderV2Auth;
    private volatile boolean closed;
    private volatile @Nullable Access incomingAccess;

    V3Applier(V3Replica.Setup setup) {
        this.setup = setup;
        this.data = new V3Data(setup.machine().v3Disk(), setup.storage().v3());
        Scheduler scheduler = setup.machine().scheduler();
        this.jobs = new V3Jobs(scheduler.newLoop("v3-apply", setup.engine()::halt));
        this.defragmenter = new V3Defragmenter(
                data, scheduler::nanoTime, () -> scheduler.newLoop("v3-defragment", setup.engine()::halt));
        this.lastQueued = data.state().appliedIndex();
        this.clock = new ApplyClock(scheduler::nanoTime);
        this.backlog = new ApplyBacklog(scheduler::nanoTime, clock);
        this.waiters = new V3Waiters(clock, setup.patienceNanos(), lastQueued);
        this.meters = new ApplyMeters(data, () -> incomingAccess != null, scheduler::nanoTime, setup.meters());
        ProcessMeters.gauge(
                "etcd_disk_defrag_inflight",
                "1 during a defragmentation.",
                () -> defragmenter.isRunning() ? 1 : 0,
                setup.meters());
    }

    V3Data data() {
        return data;
    }

    /// Brings the store to the snapshot that the member starts from.
    ///
    /// @throws UnusableDataDir when the store does not belong to the log
    void recover(Optional<Snapshot> snapshot) {
        data.check(snapshot, setup.engine().lastIndex());
        if (lastQueued > 0) {
            recordDigest(data.state());
        }
        if (snapshot.filter(data::isBehind).isPresent()) {
            try {
                jobs.runOrAdd(loading(snapshot.get()));
            } catch (UncheckedIOException e) {
                throw new UnusableDataDir("cannot load the v3 store from the newest snapshot: " + Reason.of(e), e);
            }
        }
    }

    /// @param results for the entry's commands; empty when nobody waits
    /// @param replaying whether the member is starting. It then waits, so that the log is not read into memory.
    void apply(V3Entry entry, List<CompletableFuture<Object>> results, boolean replaying) {
        if (!results.isEmpty()) {
            waiters.await(entry.index(), error -> {
                if (error != null) {
                    results.forEach(result -> result.complete(error.result()));
                }
            });
        }
        backlog.add(entry);
        lastQueued = Math.max(lastQueued, entry.index());
        if (entry.v2Auth() && V3Data.enablesAuth(entry)) {
            enabledUnderV2Auth = entry.index();
        }
        V3Jobs.Job job = () -> {
            if (!data.has(entry)) {
                applyNow(entry, results, replaying);
            }
            backlog.removeOldest();
        };
        if (replaying) {
            jobs.runOrAdd(job);
        } else {
            jobs.add(job);
        }
    }

    /// Loads a received snapshot after the waiting entries.
    void load(Snapshot snapshot, Runnable then) {
        V3Jobs.Job loading = loading(snapshot);
        jobs.add(() -> {
            if (incomingAccess == null) {
                try (InputStream state = snapshot.open()) {
                    incomingAccess =
                            StoreBytes.read(state, snapshot.length()).image().access();
                }
            }
            loading.run();
        });
        // A job of its own, because the tasks that loading has given to other loops start only when that one ends.
        jobs.add(() -> {
            // A store that had all entries was not replaced. The snapshot refers to it, so they must be durable.
            data.backend().flush();
            data.checkpoints().discard();
        });
        jobs.add(() -> {
            purge();
            then.run();
        });
    }

    /// See [V3Log#incomingAccess].
    @Nullable
    Access incomingAccess() {
        return incomingAccess;
    }

    /// See [V3Log#isBehindV2Auth].
    boolean isBehindV2Auth() {
        return data.state().appliedIndex() < enabledUnderV2Auth;
    }

    /// Call once the v2 store has the state of the snapshot too.
    void installed() {
        incomingAccess = null;
    }

    /// The state after the waiting entries.
    SnapshotContent snapshot(StoreImage image, V3Mark mark, boolean whole) {
        V3Snapshot snapshot = new V3Snapshot(data, image, mark, whole);
        if (whole) {
            copies.incrementAndGet();
            snapshot.whenReleased(this::copyReleased);
        }
        jobs.add(snapshot::reached);
        return snapshot;
    }

    /// The store's files after the waiting entries, which end at the mark.
    CompletableFuture<Optional<CheckpointSource>> checkpoint(V3Mark mark) {
        var taken = new CompletableFuture<Optional<CheckpointSource>>();
        long id = setup.machine().scheduler().random();
        copies.incrementAndGet();
        jobs.add(() -> taken.complete(data.checkpoints().take(mark.index(), id, this::copyReleased, setup.damaged())));
        return taken;
    }

    private void copyReleased() {
        copies.decrementAndGet();
        jobs.add(this::reclaimIfWorthwhile);
    }

    /// The last entry that the store has or waits for.
    long lastQueued() {
        return lastQueued;
    }

    /// See [V3Jobs#obstacle].
    @Nullable
    String obstacle() {
        return jobs.obstacle();
    }

    /// Waits for the entries that the engine has passed on so far, see [V3Waiters#await].
    void await(Consumer<@Nullable V3Error> then) {
        waiters.await(lastQueued, then);
    }

    void subscribe(V3Log.Listener listener) {
        listeners.add(listener);
    }

    /// See [V3Log#purged].
    CompletableFuture<Void> purged() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        awaitingPurge.add(done);
        if (closed) {
            done.complete(null);
        }
        purge();
        return done;
    }

    /// See [V3Log#defragment].
    CompletableFuture<Result<Long>> defragment() {
        return purged().thenCompose(_ -> defragmenter.run());
    }

    /// Deletes compacted history, in small steps between the entries.
    void purge() {
        if (!purging.getAndSet(true)) {
            jobs.add(this::purgeSome);
        }
    }

    /// Call often.
    void tick() {
        waiters.tick();
        if (setup.machine().scheduler().nanoTime() - lastAppliedNanos > IDLE_NANOS
                && burstBytes.getAndSet(0) >= FLUSHED_BURST_BYTES) {
            jobs.add(data::idle);
        }
    }

    void close() {
        closed = true;
        jobs.stop();
        waiters.close();
        defragmenter.close();
        awaitingPurge.forEach(done -> done.complete(null));
        try (data) {
            data.backend().flush();
        } catch (UncheckedIOException | IllegalStateException e) {
            LOG.warn("cannot flush the v3 store; the next start applies the log again: {}", e.getMessage());
        }
    }

    private void applyNow(V3Entry entry, List<CompletableFuture<Object>> results, boolean replaying) {
        if (!replaying) {
            data.checkpoints().discardLeftover();
        }
        MvccState before = data.state();
        long start = setup.machine().scheduler().nanoTime();
        Applied applied;
        try {
            applied = data.apply(
                    entry,
                    wantedEvents(),
                    setup.observers().apply(entry.index()).leaseEnds(),
                    clock::progressed);
        } finally {
            clock.entryEnded();
        }
        lastAppliedNanos = setup.machine().scheduler().nanoTime();
        burstBytes.addAndGet(entry.weight());
        meters.applied(applied, lastAppliedNanos - start);
        MvccState state = data.state();
        recordDigest(state);
        for (V3Log.Listener listener : listeners) {
            if (entry.leastRevision() > 0 || (before.inheriting() && !state.inheriting())) {
                listener.replaced(state);
            } else {
                listener.applied(applied.revisions(), state);
            }
        }
        for (int i = 0; i < results.size(); i++) {
            boolean incomplete = applied.incomplete().contains(i);
            results.get(i)
                    .complete(applied.results()
                            .get(i)
                            .map(response -> incomplete
                                    ? new V3Written.Incomplete(
                                            response,
                                            data.view(),
                                            setup.machine().scheduler())
                                    : new V3Written.Complete(response)));
        }
        waiters.applied(entry.index());
        if (state.compactRevision() != before.compactRevision() && !replaying) {
            purge();
        }
    }

    private EventDetail wantedEvents() {
        EventDetail most = EventDetail.NONE;
        for (V3Log.Listener listener : listeners) {
            EventDetail wanted = listener.wantedEvents();
            most = wanted.compareTo(most) > 0 ? wanted : most;
        }
        return most;
    }

    private V3Jobs.Job loading(Snapshot snapshot) {
        lastQueued = Math.max(lastQueued, snapshot.v3().orElseThrow().mark().index());
        return () -> {
            if (data.isBehind(snapshot)) {
                // The copy must not use up the space that the log needs.
                if (snapshot.isWhole()
                        && setup.storage().freeSpace().measure() < snapshot.length() - snapshot.v2Bytes()) {
                    throw new DiskFullException("no space left to load " + snapshot.length() + " bytes into "
                            + setup.storage().v3());
                }
                data.load(snapshot);
                MvccState state = data.state();
                setup.digests().clear();
                recordDigest(state);
                listeners.forEach(listener -> listener.replaced(state));
                waiters.applied(state.appliedIndex());
            }
        };
    }

    private void purgeSome() {
        int covered = awaitingPurge.size();
        if (data.purge()) {
            jobs.add(this::purgeSome);
            return;
        }
        purging.set(false);
        for (int i = 0; i < covered; i++) {
            awaitingPurge.remove().complete(null);
        }
        if (!awaitingPurge.isEmpty()) {
            purge();
        }
        reclaimIfWorthwhile();
    }

    // After a failure, the next compaction or start tries again.
    private void reclaimIfWorthwhile() {
        long garbage = reclaiming || copies.get() > 0 ? 0 : data.garbageBytes();
        if (garbage == 0) {
            return;
        }
        reclaiming = true;
        var _ = defragmenter
                .runInBackground()
                .thenAccept(size -> jobs.add(() -> {
                    reclaiming = false;
                    if (size instanceof Result.Ok<Long>) {
                        data.reclaimed(garbage);
                        reclaimIfWorthwhile();
                    }
                }));
    }

    private void recordDigest(MvccState state) {
        if (state.inheriting()) {
            return;
        }
        long digest = (state.digest() * 31 + state.revision()) * 31 + state.compactRevision();
        setup.digests().record(state.appliedIndex(), digest);
    }
}
