package io.muster.keyspace.server.raft.engine;

import io.microraft.impl.statemachine.InternalCommitAware;
import io.microraft.statemachine.StateMachine;
import io.muster.keyspace.server.log.Snapshot;
import io.muster.keyspace.server.log.SnapshotContent;
import io.muster.keyspace.server.raft.engine.Operation.Batch;
import io.muster.keyspace.server.raft.engine.Operation.NewTerm;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The replica as the engine sees it.
///
/// The engine only logs an exception from applying an entry, and never recovers from one in a snapshot. So
/// this class throws nothing to the engine: a rejected command is an outcome, and any other fault halts the
/// member.
final class EngineStateMachine implements StateMachine, InternalCommitAware {
    /// The operation that the engine "runs" for a linearizable query. The result is the index alone.
    enum ReadBarrier {
        INSTANCE
    }

    private final Replica replica;
    private final SnapshotSaver saver;
    private final EngineWatchdog watchdog;
    private final Consumer<Throwable> halt;
    private final Runnable movedOn;
    private final LongConsumer each;
    private final int partBytes;
    private volatile long applied;
    private long bytesSinceSnapshot;

    /// @param partBytes the usual size of a snapshot's parts
    /// @param movedOn called when something other than a batch is applied: the first entry of a term, a
    ///     change of the group, or a snapshot
    /// @param each called with the index of each applied entry, before the engine continues
    EngineStateMachine(
            Replica replica,
            SnapshotSaver saver,
            EngineWatchdog watchdog,
            int partBytes,
            Consumer<Throwable> halt,
            Runnable movedOn,
            LongConsumer each) {
        this.partBytes = partBytes;
        this.replica = replica;
        this.saver = saver;
        this.watchdog = watchdog;
        this.halt = halt;
        this.movedOn = movedOn;
        this.each = each;
    }

    /// The Raft index of the last applied entry.
    long applied() {
        return applied;
    }

    /// The bytes of entries applied since the last snapshot.
    long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    @Override
    public @Nullable Object runOperation(long index, Object operation) {
        if (operation != ReadBarrier.INSTANCE) {
            orHalt(() -> {
                switch ((Operation) operation) {
                    case Batch batch -> {
                        bytesSinceSnapshot += batch.encoded().length;
                        // Set before the replica answers clients, because their responses contain the
                        // index.
                        applied = index;
                        replica.apply(batch, index);
                    }
                    case NewTerm _ -> {
                        applied = index;
                        movedOn.run();
                    }
                    case GroupChangeEntry _ -> throw new IllegalStateException("the engine applies these itself");
                }
                each.accept(index);
            });
        }
        return null;
    }

    /// The engine has applied a change of its group, which it does not report. Reads that wait for this
    /// index must continue.
    @Override
    public void onInternalCommit(long index) {
        applied = index;
        movedOn.run();
        orHalt(() -> each.accept(index));
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> parts) {
        onSnapshot(() -> {
            SnapshotContent image = replica.snapshot(index);
            long bytesExpected = saver.lastBytes() + bytesSinceSnapshot;
            SnapshotPart.of(SnapshotSource.of(image), bytesExpected, partBytes).forEach(parts);
            bytesSinceSnapshot = 0;
        });
    }

    @Override
    public void installSnapshot(long index, List<Object> parts) {
        onSnapshot(() -> {
            // All parts have the same source.
            SnapshotSource source = ((SnapshotPart) parts.getFirst()).source();
            Snapshot saved = source == null ? null : source.saved();
            if (saved == null) {
                throw new IOException("the snapshot at " + index + " was not saved before it was installed");
            }
            try (InputStream state = saved.open()) {
                replica.restore(state, saved.length());
            }
            applied = index;
            bytesSinceSnapshot = 0;
            movedOn.run();
        });
    }

    @Override
    public Object getNewTermOperation() {
        return NewTerm.INSTANCE;
    }

    private interface Step {
        void run() throws Exception;
    }

    private void onSnapshot(Step step) {
        watchdog.excuse(() -> orHalt(step));
    }

    private void orHalt(Step step) {
        try {
            step.run();
        } catch (Throwable fault) {
            halt.accept(fault);
            throw new IllegalStateException("halted", fault);
        }
    }
}
