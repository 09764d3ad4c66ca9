package io.muster.member;

import io.muster.common.os.HeapShare;
import io.muster.consensus.CheckpointInfo;
import io.muster.consensus.CheckpointSink;
import io.muster.consensus.CheckpointSource;
import io.muster.consensus.FollowerRoom;
import io.muster.consensus.Operation;
import io.muster.consensus.Replica;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.V3Outcome;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.StoreDigest;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.apply.V3Replica;
import io.muster.member.health.DigestLog;
import io.muster.member.health.MemoryQuorum;
import io.muster.member.history.OwnHistory;
import io.muster.member.membership.VersionGuard;
import io.muster.member.replica.AppliedState;
import io.muster.member.replica.ApplyObserver;
import io.muster.member.replica.EntrySplitter;
import io.muster.member.replica.LogClock;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.member.v3.StoreBytes;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What the log's entries change: the v2 store, and the v3 store once it is in use. It applies committed entries,
/// and takes and loads snapshots. For the engine's thread, as [Replica] describes.
final class ReplicatedState implements Replica {
    private final long self;
    private final Store store;
    private final LogClock clock;
    private final ReplicatedKeyspace keyspace;
    private final EntrySplitter entries;
    private final StoreDigest digest;
    private final DigestLog digests = new DigestLog();
    private final Queue<CompletableFuture<AppliedState>> askedForState = new ConcurrentLinkedQueue<>();
    private @Nullable OwnHistory history;
    private @Nullable V3Replica v3;
    private @Nullable VersionGuard versions;
    private @Nullable MemoryQuorum memory;
    private @Nullable StoreImage known;
    private long savedWeight;
    private long snapshotsLoaded;
    private long appliedIndex;
    private long fingerprint;
    private volatile ApplyObserver observer = ApplyObserver.NONE;
    private volatile long observedAfter;

    /// @param keyspace has the requests that wait for entries
    ReplicatedState(long self, Store store, LogClock clock, ReplicatedKeyspace keyspace) {
        this.self = self;
        this.store = store;
        this.clock = clock;
        this.keyspace = keyspace;
        this.entries = new EntrySplitter(store);
        this.digest = new StoreDigest(store);
        store.onExpiry((key, node, index) -> observerOf(appliedIndex).expired(key, node, index));
    }

    /// Shows each batch to the history before it is applied, and passes its v3 commands on.
    void connect(OwnHistory own, V3Replica v3Replica, VersionGuard guard, MemoryQuorum memoryQuorum) {
        history = own;
        v3 = v3Replica;
        versions = guard;
        memory = memoryQuorum;
    }

    /// Reports the entries after this one.
    void observe(ApplyObserver next, long raftIndex) {
        observedAfter = raftIndex;
        observer = next;
    }

    /// May be called from any thread.
    ApplyObserver observerOf(long raftIndex) {
        return raftIndex > observedAfter ? observer : ApplyObserver.NONE;
    }

    /// Makes the next call of [#load] use this state, which is that of the snapshot, instead of reading it.
    void knows(@Nullable StoreImage state) {
        known = state;
    }

    /// May be called from any thread.
    V3Mark v3Mark() {
        return entries.mark();
    }

    @Override
    public Instant stamp(BooleanSupplier clockBeingSet) {
        return clock.stamp(clockBeingSet);
    }

    @Override
    public void apply(Operation.Batch batch, long raftIndex) {
        if (history != null) {
            history.applying(batch, raftIndex);
        }
        appliedIndex = raftIndex;
        fingerprint = batch.fingerprint();
        List<Command> commands = batch.takeCommands();
        EntrySplitter.Split split = entries.apply(raftIndex, new Entry(batch.time(), commands));
        observerOf(raftIndex).applied(batch.origin(), batch.number(), batch.time(), commands);
        recordDigest(raftIndex);
        if (versions != null) {
            versions.save();
        }
        if (setsClock(commands)) {
            clock.set(store.logTime());
        } else {
            clock.moved(store.logTime());
        }
        if (split.v3() != null) {
            v3().apply(split.v3(), batch.origin() == self ? defer(commands, split.outcomes()) : List.of());
        }
        keyspace.applied(batch, raftIndex, split.outcomes());
    }

    private static boolean setsClock(List<Command> commands) {
        for (Command command : commands) {
            if (command instanceof Command.SetClock) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long appliedOnDisk() {
        return v3 == null ? 0 : v3.appliedOnDisk();
    }

    @Override
    public boolean isBacklogged() {
        return v3 != null && v3.isBacklogged();
    }

    @Override
    public boolean isFull() {
        return memory != null && memory.hasStopped();
    }

    @Override
    public FollowerRoom roomOf(long follower, long position) {
        return memory == null ? FollowerRoom.AMPLE : memory.roomOf(follower, position);
    }

    @Override
    public Duration applyDelay() {
        return v3 == null ? Duration.ZERO : v3.applyDelay();
    }

    @Override
    public void groupChanged() {
        keyspace.groupChanged();
    }

    @Override
    public SnapshotContent snapshot(long raftIndex) {
        savedWeight = store.root().weight();
        return content(true);
    }

    @Override
    public SnapshotContent localSnapshot(long raftIndex) {
        savedWeight = store.root().weight();
        return content(false);
    }

    @Override
    public CompletableFuture<Optional<CheckpointSource>> checkpoint() {
        return v3Mark().isInUse() ? v3().checkpoint(v3Mark()) : Replica.super.checkpoint();
    }

    @Override
    public long checkpointIndex() {
        return v3Mark().index();
    }

    @Override
    public CheckpointSink receive(CheckpointInfo checkpoint) throws IOException {
        return v3().receive(checkpoint);
    }

    @Override
    public void discardReceived() {
        if (v3 != null) {
            v3.discardReceived();
        }
    }

    @Override
    public long freedBytes() {
        return keyspace.isEmptied() ? 0 : savedWeight - store.root().weight();
    }

    /// Records the v2 store's digest as that after the last applied entry.
    void recordDigest(long raftIndex) {
        if (!keyspace.isEmptied()) {
            digests.record(raftIndex, digest.compute());
        }
    }

    DigestLog digests() {
        return digests;
    }

    /// See [MemberStores#state]. May be called from any thread.
    CompletableFuture<AppliedState> askForState() {
        var state = new CompletableFuture<AppliedState>();
        askedForState.add(state);
        return state;
    }

    /// Call often.
    void tick() {
        while (!askedForState.isEmpty() && !keyspace.isEmptied() && !(v3 != null && v3.isAheadOf(v3Mark()))) {
            CompletableFuture<AppliedState> asked = askedForState.remove();
            var state = new AppliedState(appliedIndex, fingerprint, store.index(), v3Mark(), content(true));
            state.content().whenReady(() -> asked.complete(state));
        }
    }

    @Override
    public int clusterVersion() {
        return store.cluster().version();
    }

    @Override
    public void makeRoom(long length) {
        // The heap need not have room for both the old and the new keyspace.
        if (length > HeapShare.INCOMING_SNAPSHOT.bytes()) {
            keyspace.setEmptied(true);
            store.letGo();
        }
    }

    @Override
    public void loadOnDisk(Snapshot snapshot, Runnable then) {
        if (snapshot.v3().isPresent()) {
            v3().load(snapshot, then);
        } else {
            then.run();
        }
    }

    @Override
    public Runnable load(InputStream snapshot, long length, long raftIndex) throws IOException {
        var state = known == null ? StoreBytes.read(snapshot, length) : new StoreBytes.Loaded(known, V3Mark.NONE);
        known = null;
        return () -> {
            entries.restore(state);
            appliedIndex = raftIndex;
            fingerprint = 0;
            snapshotsLoaded++;
            if (v3 != null) {
                v3.installed();
            }
            savedWeight = store.root().weight();
            keyspace.setEmptied(false);
            clock.set(store.logTime());
            digests.clear();
            recordDigest(raftIndex);
        };
    }

    /// For the engine's thread.
    long snapshotsLoaded() {
        return snapshotsLoaded;
    }

    private SnapshotContent content(boolean whole) {
        StoreImage image = store.image();
        return v3Mark().isInUse() ? v3().snapshot(image, v3Mark(), whole) : out -> StoreBytes.write(image, out);
    }

    private V3Replica v3() {
        return Objects.requireNonNull(v3);
    }

    // Replaces the outcomes of the v3 commands, and returns the futures of their results.
    private List<CompletableFuture<Object>> defer(List<Command> commands, List<CommandOutcome> outcomes) {
        List<CompletableFuture<Object>> results = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            if (commands.get(i) instanceof Command.V3) {
                results.add(new CompletableFuture<>());
                outcomes.set(i, new V3Outcome(store.index(), results.getLast()));
            }
        }
        return results;
    }
}
