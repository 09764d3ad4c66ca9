package io.muster.consensus;

import io.microraft.impl.statemachine.InternalCommitAware;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import io.microraft.statemachine.StateMachine;
import io.muster.consensus.Operation.Batch;
import io.muster.consensus.Operation.NewTerm;
import io.muster.storage.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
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
    private final Consumer<Throwable> halt;
    private final Runnable movedOn;
    private final LongConsumer each;
    private volatile long applied;
    private long appliedBytes;

    /// @param movedOn called when something other than a batch is applied: the first entry of a term, a
    ///     change of the group, or a snapshot
    /// @param each called with the index of each applied entry, before the engine continues
    EngineStateMachine(Replica replica, Consumer<Throwable> halt, Runnable movedOn, LongConsumer each) {
        this.replica = replica;
        this.halt = halt;
        this.movedOn = movedOn;
        this.each = each;
    }

    /// The Raft index of the last applied entry.
    long applied() {
        return applied;
    }

    /// The bytes of the batches that this process has applied.
    long appliedBytes() {
        return appliedBytes;
    }

    /// Reads a snapshot's state, on any thread. See [Replica#load].
    static Runnable load(Replica replica, Snapshot snapshot) throws IOException {
        try (InputStream state = snapshot.open()) {
            return replica.load(state, snapshot.length(), snapshot.meta().index());
        }
    }

    /// Gives the replica the state of the snapshot that the member starts from.
    void recover(Optional<Snapshot> newest) {
        orHalt(() -> {
            if (newest.isPresent()) {
                replica.makeRoom(newest.get().v2Bytes());
                load(replica, newest.get()).run();
            }
        });
    }

    /// Applies an entry that comes before the engine's log.
    void replay(long index, Operation operation) {
        applied = index;
        if (operation instanceof Batch batch) {
            apply(index, batch);
        }
    }

    @Override
    public @Nullable Object runOperation(long index, Object operation) {
        if (operation != ReadBarrier.INSTANCE) {
            orHalt(() -> {
                switch ((Operation) operation) {
                    case Batch batch -> apply(index, batch);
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

    void reported(RaftNodeReport report) {
        if (report.getReason() == RaftNodeReportReason.ROLE_CHANGE
                || report.getReason() == RaftNodeReportReason.STATUS_CHANGE) {
            movedOn.run();
        }
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> parts) {
        orHalt(() -> {
            throw new IllegalStateException("the log was not trimmed at entry " + index);
        });
    }

    /// The replica has the state already: the engine's snapshots are only [marks][SnapshotMarks].
    @Override
    public void installSnapshot(long index, List<Object> parts) {
        applied = index;
        movedOn.run();
    }

    @Override
    public Object getNewTermOperation() {
        return NewTerm.INSTANCE;
    }

    private interface Step {
        void run() throws Exception;
    }

    private void apply(long index, Batch batch) {
        appliedBytes += batch.encoded().length;
        // Set before the replica answers clients, because their responses contain the index.
        applied = index;
        replica.apply(batch, index);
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
