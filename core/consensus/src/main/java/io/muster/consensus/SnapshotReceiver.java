package io.muster.consensus;

import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotMeta;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A follower's side of a snapshot transfer. It asks for one part at a time. A [Worker] writes the parts and loads the
/// state, so the engine keeps responding. The engine learns of a snapshot only when it is durable and loaded. For the
/// engine's thread.
///
/// Within a checkpoint, it asks for the next part while the worker writes one, so link and disk work at the same time.
final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    private final EngineNode node;
    private final EngineStore store;
    private final Replica replica;
    private final Worker worker;
    private final IncomingSnapshot incoming;
    private final Consumer<RaftMessage> engine;
    private final BiConsumer<Long, RaftMessage> send;
    private final Runnable onInstalled;

    // The leader expects a response to its latest request, also if that arrived while the worker was busy.
    private @Nullable InstallSnapshotRequest latest;
    private @Nullable Wanted wanted;
    // The part that has arrived while the worker was busy.
    private @Nullable InstallSnapshotRequest early;
    // The part after the last one that was stored. Asking early after any other would repeat parts that fail.
    private @Nullable Wanted inSequence;
    private boolean busy;
    private boolean installing;

    /// @param parts their number, in which two checkpoints of the same index may differ
    private record Wanted(int leaderTerm, long index, int parts, int part) {
        static Wanted of(InstallSnapshotRequest request, int part) {
            return new Wanted(
                    request.getTerm(), request.getSnapshotIndex(), request.getTotalSnapshotChunkCount(), part);
        }
    }

    /// @param engine passes a message to the engine
    SnapshotReceiver(
            EngineNode node,
            EngineStore store,
            Replica replica,
            Worker worker,
            IncomingSnapshot incoming,
            Consumer<RaftMessage> engine,
            BiConsumer<Long, RaftMessage> send,
            Runnable onInstalled) {
        this.node = node;
        this.store = store;
        this.replica = replica;
        this.worker = worker;
        this.incoming = incoming;
        this.engine = engine;
        this.send = send;
        this.onInstalled = onInstalled;
    }

    /// Whether a snapshot is about to replace the state. The log must then not change, and this member must not lead.
    boolean isInstalling() {
        return installing;
    }

    void receive(InstallSnapshotRequest request) {
        if (!request.isSenderLeader()) {
            // A former leader still sends a part that was requested earlier.
            return;
        }
        if (!installing && hasAllOf(request)) {
            acknowledge(request);
            return;
        }
        engine.accept(TransferMessages.probe(request.getSender(), request.getTerm(), 0, 0)
                .build());
        if (request.getTerm() != node.term()) {
            return;
        }
        latest = request;
        SnapshotChunk chunk = request.getSnapshotChunk();
        if (busy) {
            if (chunk != null && isInCheckpoint(chunk, 0)) {
                early = request;
            }
        } else if (chunk == null) {
            respond();
        } else {
            write(request);
        }
    }

    private void write(InstallSnapshotRequest request) {
        SnapshotChunk chunk = chunkOf(request);
        SnapshotPart.Manifest manifest = ((SnapshotPart) chunk.getOperation()).manifest();
        CheckpointInfo files = manifest == null ? null : manifest.checkpoint();
        if (files != null
                && chunk.getIndex() > node.commitIndex()
                && files.appliedIndex() < replica.checkpointIndex()) {
            store.noteApplied();
            throw CommittedEntries.contradiction(
                    request.getSender(), replica.checkpointIndex(), "its snapshot lacks that write");
        }
        int part = chunk.getSnapshotChunkIndex();
        busy = true;
        installing = part == chunk.getSnapshotChunkCount() - 1;
        if (installing) {
            dropContradicted(request.getSnapshotIndex());
        }
        worker.run(() -> incoming.add(chunk, request.getTerm()), progress -> stored(request, progress));
        if (isInCheckpoint(chunk, 1) && Wanted.of(request, part).equals(inSequence)) {
            wanted = Wanted.of(request, part + 1);
            respond();
        }
    }

    private static SnapshotChunk chunkOf(InstallSnapshotRequest request) {
        return Objects.requireNonNull(request.getSnapshotChunk());
    }

    /// Whether the part that comes `distance` parts after this one belongs to a checkpoint.
    private static boolean isInCheckpoint(SnapshotChunk chunk, int distance) {
        SnapshotPart.Manifest manifest = ((SnapshotPart) chunk.getOperation()).manifest();
        return manifest != null && chunk.getSnapshotChunkIndex() + distance < manifest.checkpointParts();
    }

    /// Frees the disk space of an incomplete snapshot whose entries have arrived without it. Call often.
    void tick() {
        if (wanted != null && !busy && wanted.index <= node.commitIndex()) {
            wanted = null;
            latest = null;
            worker.run(incoming::discard, _ -> {});
        }
    }

    private boolean hasAllOf(InstallSnapshotRequest request) {
        long index = request.getSnapshotIndex();
        return index <= node.commitIndex() || node.termOf(index) == request.getSnapshotTerm();
    }

    // The engine checks and acknowledges the snapshot's last entry as it does for any append request.
    private void acknowledge(InstallSnapshotRequest request) {
        engine.accept(TransferMessages.probe(
                        request.getSender(), request.getTerm(), request.getSnapshotIndex(), request.getSnapshotTerm())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build());
    }

    private void respond() {
        InstallSnapshotRequest request = latest;
        latest = null;
        if (request == null || request.getTerm() != node.term()) {
            return;
        }
        if (hasAllOf(request)) {
            acknowledge(request);
            return;
        }
        Wanted known = wanted;
        int part = known != null && known.equals(Wanted.of(request, known.part)) ? known.part : 0;
        send.accept(MemberEndpoint.idOf(request.getSender()), TransferMessages.wanted(node.self(), request, part));
    }

    private void stored(InstallSnapshotRequest request, IncomingSnapshot.Progress progress) {
        InstallSnapshotRequest next = early;
        early = null;
        inSequence = null;
        switch (progress) {
            case IncomingSnapshot.Wants(int part) -> {
                idle(Wanted.of(request, part));
                if (part == chunkOf(request).getSnapshotChunkIndex() + 1) {
                    inSequence = wanted;
                }
                if (next != null
                        && next.getTerm() == node.term()
                        && Wanted.of(next, chunkOf(next).getSnapshotChunkIndex())
                                .equals(wanted)) {
                    write(next);
                } else {
                    respond();
                }
            }
            case IncomingSnapshot.Postponed(int part) -> idle(Wanted.of(request, part));
            case IncomingSnapshot.Saved(Snapshot snapshot) -> {
                replica.makeRoom(snapshot.v2Bytes());
                replica.loadOnDisk(
                        snapshot,
                        () -> worker.run(
                                () -> EngineStateMachine.load(replica, snapshot), swap -> install(snapshot, swap)));
            }
        }
    }

    private void idle(@Nullable Wanted next) {
        wanted = next;
        busy = false;
        installing = false;
    }

    private void install(Snapshot snapshot, Runnable swap) {
        if (node.isTerminated()) {
            // The snapshot is on disk, and the next start loads it.
            return;
        }
        SnapshotMeta meta = snapshot.meta();
        dropUncommitted();
        store.replaced(meta);
        swap.run();
        node.install(SnapshotMarks.of(meta));
        onInstalled.run();
        LOG.info("snapshot installed index={} bytes={}", meta.index(), snapshot.length());
        idle(null);
        respond();
    }

    // An entry at the snapshot's index has another term. After a crash between saving and installing the snapshot, it
    // and its successors would pass for the snapshot's log.
    private void dropContradicted(long snapshotIndex) {
        if (node.lastIndex() >= snapshotIndex) {
            node.truncateFrom(snapshotIndex);
            store.flush();
        }
    }

    // Each uncommitted entry is in the snapshot or contradicts it. The engine would remove them too, but in the WAL
    // their truncation must precede the record of the snapshot.
    private void dropUncommitted() {
        if (node.lastIndex() > node.commitIndex()) {
            node.truncateFrom(node.commitIndex() + 1);
        }
    }
}
