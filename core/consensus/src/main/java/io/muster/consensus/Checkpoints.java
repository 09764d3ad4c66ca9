package io.muster.consensus;

import io.muster.storage.Snapshot;
import io.muster.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The checkpoints that complete a leader's local snapshots for its followers. A checkpoint keeps files on disk that
/// the store has deleted, so it is dropped as soon as no follower can use it, or the disk is short of space. For the
/// engine's thread.
final class Checkpoints {
    // How long a checkpoint waits for a follower that has gone away during its transfer.
    private static final int ELECTIONS_UNTIL_EXPIRY = 600;

    private final Replica replica;
    private final Storage storage;
    private final Worker worker;
    private final LongSupplier nanoTime;
    private final long expiryNanos;
    private final List<Shared> kept = new ArrayList<>();
    private @Nullable Shared latest;

    /// One checkpoint, for any number of followers.
    final class Shared {
        private final long index;
        private final CompletableFuture<Optional<CheckpointSource>> taken;
        private int users;
        private long usedAt = nanoTime.getAsLong();
        private boolean delivered;

        private Shared(long index, CompletableFuture<Optional<CheckpointSource>> taken) {
            this.index = index;
            this.taken = taken;
        }

        /// May be called from any thread.
        CheckpointSource source() {
            return taken.join().orElseThrow();
        }

        boolean isDropped() {
            return !kept.contains(this);
        }

        void acquire() {
            users++;
        }

        /// @param complete whether the follower has no further need of it
        void release(boolean complete) {
            users--;
            usedAt = nanoTime.getAsLong();
            delivered |= complete;
        }

        private boolean hasFailed() {
            return taken.isDone() && taken.join().isEmpty();
        }
    }

    Checkpoints(Replica replica, Storage storage, Worker worker, EngineSettings settings, LongSupplier nanoTime) {
        this.replica = replica;
        this.storage = storage;
        this.worker = worker;
        this.nanoTime = nanoTime;
        this.expiryNanos = settings.election().toNanos() * ELECTIONS_UNTIL_EXPIRY;
    }

    /// Starts a checkpoint of the present state. It is ready before a snapshot that is started afterwards.
    ///
    /// @param index the last applied entry
    /// @return false if the snapshot must contain the whole state, also once after a checkpoint has failed
    boolean take(long index) {
        boolean failed = latest != null && latest.hasFailed();
        latest = null;
        if (failed || storage.freeSpace().isShort()) {
            return false;
        }
        if (at(index) != null) {
            return true;
        }
        Shared checkpoint = new Shared(index, replica.checkpoint());
        if (checkpoint.hasFailed()) {
            return false;
        }
        latest = checkpoint;
        kept.add(checkpoint);
        return true;
    }

    /// The checkpoint that completes a snapshot; null if there is none, or the snapshot needs none.
    @Nullable
    Shared of(Snapshot snapshot) {
        return snapshot.isWhole() ? null : at(snapshot.meta().index());
    }

    /// Call often.
    void tick() {
        for (Shared checkpoint : List.copyOf(kept)) {
            if (checkpoint.taken.isDone() && !isWanted(checkpoint)) {
                kept.remove(checkpoint);
                checkpoint.taken.join().ifPresent(source -> worker.run(() -> delete(source), _ -> {}));
            }
        }
    }

    private @Nullable Shared at(long index) {
        return kept.stream()
                .filter(checkpoint -> checkpoint.index == index && checkpoint.taken.isDone() && !checkpoint.hasFailed())
                .findFirst()
                .orElse(null);
    }

    private boolean isWanted(Shared checkpoint) {
        if (checkpoint.hasFailed() || storage.freeSpace().isShort()) {
            return false;
        }
        long newest = storage.snapshots()
                .newest()
                .map(snapshot -> snapshot.meta().index())
                .orElse(0L);
        return checkpoint.users > 0
                || (!checkpoint.delivered
                        && newest <= checkpoint.index
                        && nanoTime.getAsLong() - checkpoint.usedAt < expiryNanos);
    }

    private static boolean delete(CheckpointSource source) {
        source.delete();
        return true;
    }
}
