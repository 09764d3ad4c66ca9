package io.muster.member.replica;

import io.muster.common.os.HeapShare;
import io.muster.consensus.FrameKind;
import io.muster.consensus.MemberRole;
import io.muster.consensus.Operation;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.consensus.RaftStatus;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.Survey;
import io.muster.keyspace.wire.EntryCodec;
import io.muster.member.health.DiskSpaceWatch;
import io.muster.member.health.MemoryQuorum;
import io.muster.member.queue.RaftFailures;
import io.muster.member.queue.ReadQueue;
import io.muster.member.queue.WriteBatch;
import io.muster.member.queue.WriteQueue;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One member's replica of the keyspace. It forwards clients' requests to the leader, and completes them
/// once `ReplicatedState` has applied their entries.
public final class ReplicatedKeyspace implements Keyspace {
    private static final long OVERSIZED_BATCH_BYTES = HeapShare.UNAPPLIED_ENTRIES.bytes();

    private static final int MEMORY_TRIES = 20;
    private static final Failure SUPERSEDED =
            new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: a restored cluster has succeeded this cluster", 0);

    private final long self;
    private final Scheduler scheduler;
    private final long memoryPauseNanos;
    private final Store store;
    private final LogClock clock;
    private final Outbox outbox;
    private final WriteQueue writes;
    private final ReadQueue reads;
    private @Nullable RaftEngine engine;
    private long leaderId;
    private final LongAdder leaderChanges = new LongAdder();
    private final AtomicBoolean proposingOversized = new AtomicBoolean();
    private @Nullable DiskSpaceWatch space;
    private @Nullable MemoryQuorum memory;

    private volatile @Nullable Failure fence;
    private volatile RequestGate gate = RequestGate.OPEN;
    // Odd while a large snapshot is replacing the keyspace.
    private final AtomicInteger departures = new AtomicInteger();

    /// @param patienceNanos how long a client's request waits for the group
    /// @param electionNanos how long the group takes to elect a new leader
    public ReplicatedKeyspace(
            long self,
            Store store,
            LogClock clock,
            Outbox outbox,
            long patienceNanos,
            long electionNanos,
            Scheduler scheduler) {
        this.self = self;
        this.scheduler = scheduler;
        this.memoryPauseNanos = 2 * patienceNanos / MEMORY_TRIES;
        this.store = store;
        this.clock = clock;
        this.outbox = outbox;
        this.writes = new WriteQueue(new BatchCourier(), patienceNanos, electionNanos, scheduler);
        this.reads = new ReadQueue(new QuestionCourier(), this::read, patienceNanos, electionNanos, scheduler);
    }

    /// Connects this replica to its engine and to the watches over disk space and memory. Call this first.
    public void servedBy(RaftEngine raft, DiskSpaceWatch spaceWatch, MemoryQuorum memoryQuorum) {
        engine = raft;
        space = spaceWatch;
        memory = memoryQuorum;
    }

    /// Whether this member has stopped following the log for lack of memory.
    public boolean isFull() {
        return memory != null && memory.hasStopped();
    }

    /// Fails all further writes and linearizable reads; null ends that.
    public void fence(@Nullable Failure failure) {
        fence = failure;
    }

    /// Makes all further writes and linearizable reads pass this gate.
    public void guardWith(RequestGate requestGate) {
        gate = requestGate;
    }

    /// A command about keys has an outcome about keys, so the cast is safe.
    @Override
    @SuppressWarnings("unchecked")
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        return (CompletableFuture<Outcome>) (CompletableFuture<?>) propose(command);
    }

    /// Proposes any command that the cluster version allows. The future completes as that of [#submit].
    public CompletableFuture<CommandOutcome> propose(Command command) {
        if (command.clusterVersion() > store.cluster().version() && !(command instanceof Command.SetVersions)) {
            return CompletableFuture.completedFuture(RaftFailures.needsVersion(command.clusterVersion()));
        }
        Failure refusal = refusal();
        if (refusal == null && memory != null) {
            refusal = memory.refusal(command);
        }
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        return write(command);
    }

    /// Runs a request once the [RequestGate] lets it pass.
    public <T> CompletableFuture<T> pastGate(Supplier<CompletableFuture<T>> request, Function<Failure, T> refusal) {
        Optional<CompletableFuture<Boolean>> held = gate.hold();
        return held.isEmpty()
                ? request.get()
                : held.get()
                        .thenCompose(passes ->
                                passes ? request.get() : CompletableFuture.completedFuture(refusal.apply(SUPERSEDED)));
    }

    private CompletableFuture<CommandOutcome> write(Command command) {
        return pastGate(() -> writes.submit(command), failure -> failure);
    }

    /// Proposes a v3 command at cluster version 3. One that adds no data is also accepted while memory or disk space is
    /// short, because the store gets smaller only by deletes and compaction.
    public CompletableFuture<CommandOutcome> propose(Command.V3 command, boolean adds) {
        return propose(command, adds, command.content().size() > WriteQueue.EXCLUSIVE_BYTES ? MEMORY_TRIES : 0);
    }

    // The copies of other very large writes fill the heap only for a moment.
    private CompletableFuture<CommandOutcome> propose(Command.V3 command, boolean adds, int retries) {
        Failure refusal = adds ? refusal() : outage();
        if (adds && refusal == null && memory != null) {
            refusal = memory.refusal();
            if (refusal != null && retries > 0) {
                CompletableFuture<Void> pause = new CompletableFuture<>();
                scheduler.after(memoryPauseNanos, () -> pause.complete(null));
                return pause.thenCompose(_ -> propose(command, true, retries - 1));
            }
        }
        return refusal == null ? write(command) : CompletableFuture.completedFuture(refusal);
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        Failure outage = outage();
        if (outage != null && read.consistency() == Read.Consistency.LINEARIZABLE) {
            return CompletableFuture.completedFuture(outage);
        }
        return switch (read.consistency()) {
            case LOCAL -> CompletableFuture.completedFuture(read(read));
            // The first entry after a restore bumps the index. A quorum read must not report the index before it.
            case LINEARIZABLE ->
                store.cluster().isRestorePending()
                        ? propose(new Command.Expire())
                                .thenCompose(outcome -> outcome instanceof Failure failure
                                        ? CompletableFuture.completedFuture(failure)
                                        : reads.submit(read))
                        : pastGate(() -> reads.submit(read), failure -> failure);
        };
    }

    /// See [Store#survey].
    public Survey survey() {
        return store.survey(clock.now());
    }

    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        return store.watch(follow, listener);
    }

    @Override
    public long index() {
        return store.index();
    }

    /// Completes the requests that wait for an entry. For the engine's thread.
    public void applied(Operation.Batch batch, long raftIndex, List<CommandOutcome> outcomes) {
        if (memory != null) {
            memory.applied(batch.encoded().length);
        }
        writes.entryApplied(batch.encoded().length);
        if (batch.origin() == self) {
            // Also after its timeout: by now, the others may lack the quorum to commit another.
            if (writes.hasSent(batch.number()) && !engine().counts()) {
                engine().ownWriteCommitted();
            }
            writes.applied(batch.number(), outcomes);
        }
        reads.applied(raftIndex);
    }

    /// Call when the leader may have changed, or the applied index has advanced without a batch.
    public void groupChanged() {
        RaftStatus status = engine().status();
        if (status.leaderId() != leaderId) {
            leaderId = status.leaderId();
            leaderChanges.add(leaderId == 0 ? 0 : 1);
        }
        writes.leaderChanged();
        reads.applied(status.index());
        reads.leaderChanged();
    }

    /// For the engine's thread.
    public void setEmptied(boolean emptied) {
        if (emptied != isEmptied()) {
            departures.incrementAndGet();
        }
    }

    /// Whether the keys are dropped, to make room for those of a large snapshot.
    public boolean isEmptied() {
        return departures.get() % 2 != 0;
    }

    /// Handles a frame that is not the engine's.
    ///
    /// @throws IllegalArgumentException when the frame is malformed
    public void receive(long from, byte kind, ByteBuffer frame) {
        long number = frame.getLong();
        switch (kind) {
            case FrameKind.BATCH -> proposeFor(from, number, frame);
            case FrameKind.BATCH_REFUSED -> refused(number);
            case FrameKind.READ_INDEX ->
                engine().readIndex(
                                index -> outbox.send(from, answer(FrameKind.READ_INDEX_IS, number, index)),
                                () -> outbox.send(from, answer(FrameKind.READ_INDEX_REFUSED, number, 0)));
            case FrameKind.READ_INDEX_IS -> reads.indexIs(number, frame.getLong());
            case FrameKind.READ_INDEX_REFUSED -> reads.refused(number);
            default -> throw new IllegalArgumentException("frame of unknown kind " + kind);
        }
    }

    /// See [WriteQueue#firstNumber].
    public long firstBatch() {
        return writes.firstNumber();
    }

    /// See [WriteQueue#restartTimeouts].
    public void restartWriteTimeouts() {
        writes.restartTimeouts();
    }

    /// Fails or repeats requests that have waited too long. Call often.
    public void tick() {
        writes.tick();
        reads.tick();
    }

    /// The number of leader changes that this member has seen.
    public long leaderChanges() {
        return leaderChanges.sum();
    }

    /// The number of writes of this member's clients that are not applied yet.
    public int pendingWrites() {
        return writes.pending();
    }

    /// The number of writes of this member's clients that timed out.
    public long failedWrites() {
        return writes.failed();
    }

    /// The number of linearizable reads of this member's clients that timed out.
    public long failedReads() {
        return reads.failed();
    }

    public long slowReadIndexes() {
        return reads.repeated();
    }

    /// Fails all waiting and all future writes and linearizable reads.
    public void failRequests() {
        writes.close();
        reads.close();
    }

    /// Fails all waiting and all future requests.
    public void close() {
        failRequests();
        store.endWatches("the member is stopping");
    }

    private RaftEngine engine() {
        if (engine == null) {
            throw new IllegalStateException("no engine yet");
        }
        return engine;
    }

    private @Nullable Failure refusal() {
        Failure outage = outage();
        return outage != null || space == null ? outage : space.refusal();
    }

    private @Nullable Failure outage() {
        return fence != null || memory == null ? fence : memory.outage();
    }

    private void refused(long number) {
        Failure refusal = refusal();
        if (refusal != null) {
            writes.failed(number, refusal);
        } else {
            writes.refused(number);
        }
    }

    private Outcome read(Read read) {
        int before = departures.get();
        Outcome outcome = read.equals(Read.BARRIER) ? store.look(read.key()) : store.get(read, clock.now());
        return before % 2 == 0 && before == departures.get() ? outcome : RaftFailures.CATCHING_UP;
    }

    private void proposeFor(long from, long number, ByteBuffer encoded) {
        Runnable refuse = () -> outbox.send(from, answer(FrameKind.BATCH_REFUSED, number, 0));
        // The log takes only one such batch at a time, so copies of further ones would fill the heap in vain.
        boolean oversized = encoded.remaining() > OVERSIZED_BATCH_BYTES;
        if (oversized && proposingOversized.getAndSet(true)) {
            refuse.run();
            return;
        }
        try {
            engine().propose(Operation.Batch.received(from, number, encoded), refuse);
        } finally {
            if (oversized) {
                engine().execute(() -> proposingOversized.set(false));
            }
        }
    }

    private static ByteBuffer answer(byte kind, long number, long index) {
        return Outbox.newFrame(17).put(kind).putLong(number).putLong(index).flip();
    }

    private final class BatchCourier implements WriteQueue.Courier {
        @Override
        public boolean hasLeader() {
            return engine().status().leaderId() != 0;
        }

        @Override
        public void send(WriteBatch waiting) {
            long number = waiting.number();
            RaftStatus status = engine().status();
            List<Command> commands = waiting.commands();
            if (status.role() == MemberRole.LEADER) {
                engine().propose(Operation.Batch.of(self, number, commands), () -> refused(number));
            } else {
                // The frame's length, kind and number go before the commands, which saves a copy of them.
                byte[] encoded = EntryCodec.encodeBatch(Integer.BYTES + 9, commands);
                ByteBuffer frame = ByteBuffer.wrap(encoded)
                        .putInt(encoded.length - Integer.BYTES)
                        .put(FrameKind.BATCH)
                        .putLong(number)
                        .rewind();
                if (!outbox.send(status.leaderId(), frame)) {
                    writes.refused(number);
                }
            }
        }
    }

    private final class QuestionCourier implements ReadQueue.Courier {
        @Override
        public boolean hasLeader() {
            return engine().status().leaderId() != 0;
        }

        @Override
        public void ask(long number) {
            RaftStatus status = engine().status();
            if (status.role() == MemberRole.LEADER) {
                engine().readIndex(index -> reads.indexIs(number, index), () -> reads.refused(number));
            } else {
                ByteBuffer frame = Outbox.newFrame(9)
                        .put(FrameKind.READ_INDEX)
                        .putLong(number)
                        .flip();
                if (!outbox.send(status.leaderId(), frame)) {
                    reads.refused(number);
                }
            }
        }
    }
}
