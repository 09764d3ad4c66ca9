package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.common.cluster.Feature;
import io.muster.common.os.Reason;
import io.muster.host.loop.Scheduler;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Snapshots and their transfer, outside of the engine. MicroRaft would restart a transfer at each new snapshot, read
/// and install it on its own thread, and serve followers only from the log on the heap. For the engine's thread.
///
/// - [LogTrimmer] limits the engine's log, and [SnapshotSchedule] the log on disk.
/// - [PositionSearch] finds what a follower lacks.
/// - [CatchUp] serves lagging followers from the disk, and [SnapshotReceiver] is the follower's side.
///
/// The messages are the engine's own, with trailing fields that version 1 builds ignore. So there is one protocol
/// for all cluster versions. From version 4 on, its first parts may be those of a [checkpoint][Checkpoints].
final class StateTransfer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateTransfer.class);

    private final Storage storage;
    private final MessageFilter filter;
    private final Replica replica;
    private final Worker saving;
    private final Worker transferring;
    private final SnapshotSaver saver;
    private final LogTrimmer trimmer;
    private final SnapshotSchedule schedule;
    private final Checkpoints checkpoints;
    private final CatchUp catchUp;
    private final RepeatedRequests repeats;
    private final PositionSearch search;
    private final IncomingSnapshot incoming;
    private final SnapshotReceiver receiver;

    /// @param filter the way into the engine
    /// @param send sends a message to another member
    /// @param versionOf see [Outbox#versionOf]
    StateTransfer(
            EngineNode node,
            EngineThread thread,
            EngineStateMachine machine,
            EngineStore store,
            MessageFilter filter,
            Storage storage,
            Replica replica,
            EngineSettings settings,
            Scheduler scheduler,
            BiConsumer<Long, RaftMessage> send,
            LongToIntFunction versionOf,
            Consumer<Throwable> halt) {
        this.storage = storage;
        this.filter = filter;
        this.replica = replica;
        this.saving = new Worker("snapshot-saver", scheduler, thread::submit, halt);
        this.transferring = new Worker("state-transfer", scheduler, thread::submit, halt);
        this.saver = new SnapshotSaver(storage, saving, this::saved);
        this.trimmer = new LogTrimmer(node, machine, settings);
        this.checkpoints = new Checkpoints(replica, storage, transferring, settings, scheduler::nanoTime);
        this.schedule = new SnapshotSchedule(node, machine, store, replica, saver, checkpoints, settings);
        LongPredicate takesFiles =
                member -> Feature.FILE_TRANSFER.isIn(Math.min(replica.clusterVersion(), versionOf.applyAsInt(member)));
        this.catchUp = new CatchUp(new CatchUpStream.Context(
                node,
                store,
                storage,
                replica,
                schedule,
                checkpoints,
                takesFiles,
                transferring,
                settings,
                scheduler::nanoTime,
                send));
        this.repeats = new RepeatedRequests(node);
        this.search = new PositionSearch(node);
        this.incoming = new IncomingSnapshot(storage, replica);
        this.receiver = new SnapshotReceiver(
                node,
                store,
                replica,
                transferring,
                incoming,
                message -> thread.withoutQueueing(() -> filter.handle(message)),
                send,
                this::installed);
        noteStateSize();
    }

    /// Handles the messages of a transfer, and passes all others to the engine.
    void handle(RaftMessage message) {
        switch (message) {
            case InstallSnapshotRequest request -> receiver.receive(request);
            case InstallSnapshotResponse response -> catchUp.heard(response);
            case AppendEntriesRequest request when !takesEntriesOf(request) -> filter.takeForHeartbeat(request);
            case AppendEntriesSuccessResponse _, AppendEntriesFailureResponse _ -> {
                repeats.heard(message);
                search.heard(message);
                filter.handle(message);
                catchUp.heard(message);
            }
            default -> filter.handle(message);
        }
    }

    /// See [CatchUp#instead] and [RepeatedRequests].
    RaftMessage instead(long to, RaftMessage message) {
        search.sent(to, message);
        return repeats.instead(to, catchUp.instead(to, message));
    }

    /// See [SnapshotReceiver#isInstalling].
    boolean isInstalling() {
        return receiver.isInstalling();
    }

    /// Call for each applied entry, before the engine continues.
    void applied(long index) {
        schedule.applied(index);
        incoming.forgetShortage();
        trimmer.applied(index);
    }

    /// Call often.
    void tick() {
        catchUp.tick();
        checkpoints.tick();
        receiver.tick();
    }

    void relieveMemory() {
        trimmer.relieve();
    }

    void renewSnapshot() {
        // An installation brings a snapshot of its own.
        if (!receiver.isInstalling()) {
            schedule.shrink();
        }
    }

    Optional<String> obstacle() {
        if (saver.lacksSpace()) {
            return Optional.of("a snapshot waits for free space, so the log keeps growing");
        }
        if (incoming.lacksSpace()) {
            return Optional.of("the leader's snapshot waits for free space, so this member cannot catch up");
        }
        return schedule.keepsFindingDamage()
                ? Optional.of("the disk has damaged several snapshots in a row")
                : Optional.empty();
    }

    void retrySnapshot() {
        saver.retry();
    }

    /// Waits for the running disk work. Call from another thread, after the engine has stopped.
    @Override
    public void close() {
        saving.close();
        transferring.close();
        try {
            incoming.close();
        } catch (IOException e) {
            LOG.warn("cannot close an incomplete snapshot: {}", Reason.of(e));
        }
    }

    private boolean takesEntriesOf(AppendEntriesRequest request) {
        return !receiver.isInstalling()
                && (request.getLogEntries().isEmpty() || !(replica.isBacklogged() || replica.isFull()));
    }

    private void saved() {
        noteStateSize();
        catchUp.snapshotSaved();
        // Keys may have been deleted during the save. A replica that makes room for a load must not be saved.
        if (!receiver.isInstalling() && schedule.hasShrunk()) {
            schedule.shrink();
        }
    }

    private void installed() {
        noteStateSize();
        schedule.installed();
    }

    private void noteStateSize() {
        storage.snapshots().newest().ifPresent(schedule::saved);
    }
}
