package io.muster.consensus;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.common.os.Reason;
import io.muster.storage.DamagedSnapshot;
import io.muster.storage.LogRecord;
import io.muster.storage.Snapshot;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a leader sends from its disk to one lagging follower: a snapshot if that is needed or cheaper, then committed
/// entries as ordinary append requests. Both are pinned, so newer snapshots do not restart the transfer. A [Worker]
/// reads the files. For the engine's thread.
///
/// One request is in flight at a time. Requests and heartbeats are numbered, and a link keeps their order. So a
/// response to that request or to a later heartbeat shows that the link is free, and a slow link gets nothing twice.
final class CatchUpStream {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpStream.class);

    // A snapshot is renewed before it is sent if the log after it is larger than this share of it.
    private static final int STALE_SHARE = 5;

    // The most that one append request carries. It must fit into one frame, see [MessageWriter].
    private static final int PARTS_PER_REQUEST = 3;
    private static final int ENTRIES_PER_REQUEST = 4096;

    private static final long NEVER = Long.MAX_VALUE;

    /// What all streams of a member share.
    ///
    /// @param takesFiles whether a member can receive a checkpoint
    record Context(
            EngineNode node,
            EngineStore store,
            Storage storage,
            Replica replica,
            SnapshotSchedule schedule,
            Checkpoints checkpoints,
            LongPredicate takesFiles,
            Worker worker,
            EngineSettings settings,
            LongSupplier nanoTime,
            BiConsumer<Long, RaftMessage> send) {}

    private record Place(long index, long term) {}

    private record Entries(long previousTerm, List<LogEntry> entries) {}

    private final Context context;
    private final EngineNode node;
    private final Storage storage;
    private final long follower;
    private final int term;
    private final int partBytes;
    private final LongSupplier numbers;

    private Storage.@Nullable Pin pin;
    private @Nullable OutgoingSnapshot snapshot;
    private long pinnedAfter;

    // The last index at which the follower's log is known to match.
    private long position;

    // The last entry of the chosen snapshot. Its term need not be read from the log, which may begin after it.
    private Place snapshotEnd = new Place(0, 0);
    private long awaited;
    private int lastPart = -1;

    // The follower asks for nothing while it verifies a checkpoint or loads a snapshot, which may take minutes.
    private boolean loading;
    private long progressedAt;
    private long renewalAskedAt = NEVER;
    private long unreadableThrough;
    private boolean reading;
    private boolean closed;

    /// @param numbers gives growing numbers for requests
    CatchUpStream(Context context, long follower, LongSupplier numbers) {
        this.context = context;
        this.node = context.node;
        this.storage = context.storage;
        this.follower = follower;
        this.term = node.term();
        this.partBytes = context.settings.sizes().partBytes();
        this.numbers = numbers;
        this.awaited = numbers.getAsLong();
        progressed();
    }

    /// Whether this member still leads the follower in the same term.
    boolean isCurrent() {
        return !closed && node.term() == term && node.matchIndex(new MemberEndpoint(follower)) >= 0;
    }

    /// The time since the follower last received something new.
    long idleNanos() {
        return context.nanoTime.getAsLong() - progressedAt;
    }

    /// Handles the response to a request or heartbeat.
    void responded(long number, long matched) {
        if (isFree(number)) {
            // Without a pin, the follower waits for this member's snapshot, which may also take minutes.
            if (matched > position || loading || pin == null) {
                progressed();
            }
            position = matched;
            sendNext();
        }
    }

    /// Handles the follower's request for a part of the snapshot.
    void wants(InstallSnapshotResponse response) {
        OutgoingSnapshot outgoing = snapshot;
        int part = response.getRequestedSnapshotChunkIndex();
        if (outgoing == null
                || !room().takesSnapshot()
                || outgoing.isDropped()
                || !isFree(response.getFlowControlSequenceNumber())
                || response.getSnapshotIndex() != outgoing.meta().index()
                || part < 0
                || part >= outgoing.manifest().parts()) {
            return;
        }
        SnapshotPart.Manifest manifest = outgoing.manifest();
        loading = part != lastPart && (part == manifest.parts() - 1 || part == manifest.checkpointParts() - 1);
        if (part != lastPart) {
            lastPart = part;
            progressed();
        }
        read(() -> outgoing.read(part), result -> sendPart(outgoing, part, result));
    }

    void snapshotSaved() {
        if (pin == null && renewalAskedAt != NEVER && !reading) {
            sendNext();
        }
    }

    /// Closes the stream of a follower that has caught up.
    void finish() {
        endSnapshot(/* complete= */ true);
        close();
    }

    void close() {
        closed = true;
        unpin();
    }

    private boolean isFree(long number) {
        return !reading && number >= awaited;
    }

    private void progressed() {
        progressedAt = context.nanoTime.getAsLong();
    }

    private void sendNext() {
        if (snapshot == null && position < pinnedAfter) {
            // The follower has lost its disk.
            unpin();
        }
        if (snapshot != null && snapshot.isDropped() && position < pinnedAfter) {
            unpin();
        }
        FollowerRoom room = room();
        if (!(position < pinnedAfter ? room.takesSnapshot() : room.takesEntries())) {
            unpin();
        }
        if (pin == null) {
            choose(room);
        }
        Storage.Pin held = pin;
        if (held != null && position >= pinnedAfter) {
            held.advance(position);
            endSnapshot(/* complete= */ true);
            pinnedAfter = position;
            sendEntries();
        } else if (snapshot != null) {
            send(offerOf(snapshot).setFlowControlSequenceNumber(nextNumber()).build());
        }
    }

    // Pins the log or a snapshot, or asks for a new snapshot and pins nothing.
    private void choose(FollowerRoom room) {
        Snapshot file = storage.snapshots().newest().orElse(null);
        if (file != null) {
            snapshotEnd = new Place(file.meta().index(), file.meta().term());
        }
        if (room.takesEntries() && canReadLog() && (file == null || !room.takesSnapshot() || isLogCheaper(file))) {
            pin = storage.pin(position);
            pinnedAfter = position;
            LOG.info("sending the log from disk to={} afterIndex={}", Long.toHexString(follower), position);
        } else if (!room.takesSnapshot()) {
            renewalAskedAt = NEVER;
        } else if (file != null
                && isSuitable(file)
                && (room == FollowerRoom.AMPLE || file.meta().index() >= renewalAskedAt)) {
            pin = storage.pin(file.meta().index());
            snapshot = new OutgoingSnapshot(storage.snapshots(), file, checkpointOf(file), partBytes);
            pinnedAfter = file.meta().index();
            renewalAskedAt = NEVER;
            LOG.info(
                    "sending a snapshot to={} index={} bytes={} checkpointBytes={}",
                    Long.toHexString(follower),
                    pinnedAfter,
                    file.length(),
                    snapshot.manifest().checkpointBytes());
        } else {
            renewalAskedAt = Math.min(renewalAskedAt, node.lastApplied());
            context.schedule.renew(takesFiles());
        }
    }

    private FollowerRoom room() {
        return context.replica.roomOf(follower, position);
    }

    private boolean canReadLog() {
        long after = storage.log().firstIndex() - 1;
        boolean termKnown = position == 0 || position == snapshotEnd.index;
        return position >= unreadableThrough && (position > after || (position == after && termKnown));
    }

    // The size of a v3 store outside the snapshot is unknown, and it would have to be copied first.
    private boolean isLogCheaper(Snapshot file) {
        return position >= file.meta().index()
                || !file.isWhole()
                || storage.log().bytesFrom(position + 1) <= file.length();
    }

    private boolean isSuitable(Snapshot file) {
        long index = file.meta().index();
        Checkpoints.Shared checkpoint = checkpointOf(file);
        long length = file.length()
                + (checkpoint == null ? 0 : checkpoint.source().info().length());
        boolean fresh = storage.log().bytesFrom(index + 1) <= Math.max(length / STALE_SHARE, partBytes);
        // A new checkpoint takes less time than loading rows that are ready.
        boolean slow = file.isWhole() && file.v3().isPresent() && takesFiles();
        return (file.isWhole() || checkpoint != null)
                && index > position
                && index >= unreadableThrough
                && ((fresh && !slow) || index >= renewalAskedAt || !context.schedule.canRenew());
    }

    private boolean takesFiles() {
        return context.takesFiles.test(follower);
    }

    private Checkpoints.@Nullable Shared checkpointOf(Snapshot file) {
        return takesFiles() ? context.checkpoints.of(file) : null;
    }

    private void unpin() {
        if (pin != null) {
            pin.close();
        }
        pin = null;
        endSnapshot(/* complete= */ false);
        pinnedAfter = 0;
        lastPart = -1;
    }

    private void endSnapshot(boolean complete) {
        if (snapshot != null) {
            snapshot.close(complete);
        }
        snapshot = null;
        loading = false;
    }

    private void sendEntries() {
        long after = position;
        long through = Math.min(context.store.flushedApplied(), after + ENTRIES_PER_REQUEST);
        Place known = after == 0 ? new Place(0, 0) : snapshotEnd;
        if (after >= through) {
            return;
        }
        read(() -> readEntries(after, through, known), result -> {
            if (result.isEmpty()) {
                unreadableThrough = through;
                unpin();
                return;
            }
            LogEntry last = result.get().entries.getLast();
            send(TransferMessages.probe(node.self(), term, after, result.get().previousTerm)
                    .setLogEntries(result.get().entries)
                    .setCommitIndex(last.getIndex())
                    .setFlowControlSequenceNumber(nextNumber())
                    .build());
        });
    }

    // On the worker. Empty when the entries are damaged, or were removed because the disk is short of space.
    private Optional<Entries> readEntries(long after, long through, Place known) {
        try {
            long previousTerm = known.index == after
                    ? known.term
                    : storage.log().read(after, after, 1).getFirst().term();
            List<LogRecord.Entry> stored = storage.log().read(after + 1, through, PARTS_PER_REQUEST * partBytes);
            return Optional.of(new Entries(
                    previousTerm, stored.stream().map(TransferMessages::entry).toList()));
        } catch (IOException e) {
            LOG.warn("member {} gets a snapshot instead of the log: {}", Long.toHexString(follower), Reason.of(e));
            return Optional.empty();
        }
    }

    private void sendPart(OutgoingSnapshot outgoing, int number, OutgoingSnapshot.PartRead result) {
        switch (result) {
            case OutgoingSnapshot.Sound(SnapshotPart part) ->
                send(offerOf(outgoing)
                        .setSnapshotChunk(TransferMessages.chunk(
                                outgoing.meta(), number, outgoing.manifest().parts(), part))
                        .setFlowControlSequenceNumber(nextNumber())
                        .build());
            case OutgoingSnapshot.Closed _ -> {}
            case OutgoingSnapshot.Damaged(DamagedSnapshot damage, boolean newest) -> {
                unpin();
                if (!newest) {
                    LOG.warn("{}; member {} gets a newer one", damage.getMessage(), Long.toHexString(follower));
                }
            }
        }
    }

    private <T> void read(Worker.Job<T> job, Consumer<T> then) {
        reading = true;
        context.worker.run(job, result -> {
            reading = false;
            // This member needs a sound snapshot itself, even if it has stopped leading.
            if (result instanceof OutgoingSnapshot.Damaged(DamagedSnapshot damage, boolean newest) && newest) {
                renewalAskedAt = node.lastApplied();
                context.schedule.replace(damage, takesFiles());
            }
            if (isCurrent()) {
                then.accept(result);
            }
        });
    }

    private InstallSnapshotRequest.InstallSnapshotRequestBuilder offerOf(OutgoingSnapshot outgoing) {
        return TransferMessages.offer(
                node.self(), term, outgoing.meta(), outgoing.manifest().parts());
    }

    private long nextNumber() {
        awaited = numbers.getAsLong();
        return awaited;
    }

    private void send(RaftMessage message) {
        context.send.accept(follower, message);
    }
}
