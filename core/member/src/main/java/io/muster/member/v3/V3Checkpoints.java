package io.muster.member.v3;

import io.muster.consensus.CheckpointInfo;
import io.muster.consensus.CheckpointSink;
import io.muster.consensus.CheckpointSource;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.BackendDirectory;
import io.muster.mvcc.backend.Checkpoint;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.mvcc.backend.IncomingCheckpoint;
import io.muster.storage.DamagedData;
import io.muster.storage.OutOfSpace;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of a v3 store, as the engine sends and receives them. May be used from any thread.
public final class V3Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(V3Checkpoints.class);

    private final BackendDirectory directory;
    private final BooleanSupplier closed;
    // Whether any received files are those of an earlier process, which no transfer has continued.
    private final AtomicBoolean leftover = new AtomicBoolean(true);
    // The newest snapshot needs the received files, also while their installation waits for disk space.
    private volatile boolean installing;

    V3Checkpoints(BackendDirectory directory, BooleanSupplier closed) {
        this.directory = directory;
        this.closed = closed;
    }

    /// Call on the thread that applies entries.
    ///
    /// @param onDeleted called when the result is deleted, or at once if it is empty
    /// @param damaged gets damage that the transfer finds, which then sends nothing more
    /// @return empty if the disk is full, or its file system refuses the links
    public Optional<CheckpointSource> take(
            long appliedIndex, long id, Runnable onDeleted, Consumer<DamagedData> damaged) {
        try {
            Checkpoint files = directory.checkpoint();
            return Optional.of(
                    new Source(new CheckpointInfo(appliedIndex, id, files.length()), files, onDeleted, damaged));
        } catch (DamagedStoreException e) {
            throw e;
        } catch (UncheckedIOException e) {
            LOG.warn("cannot take a checkpoint, so the rows of the v3 store are sent instead: {}", e.getMessage());
            onDeleted.run();
            return Optional.empty();
        }
    }

    /// Begins or continues to receive a checkpoint, and deletes any other.
    public synchronized CheckpointSink receive(CheckpointInfo info) throws IOException {
        leftover.set(false);
        return receiving(() -> {
            if (installing) {
                throw new DiskFullException("the previous checkpoint waits for free space");
            }
            return new Sink(info, directory.receive(info.appliedIndex(), info.id()));
        });
    }

    /// Deletes what was received and not installed.
    public synchronized void discard() {
        try {
            if (!installing && !closed.getAsBoolean()) {
                directory.discardIncoming();
            }
        } catch (UncheckedIOException e) {
            LOG.warn("cannot delete an incomplete checkpoint: {}", e.getMessage());
        }
    }

    /// Call when the log has brought new entries, so that a transfer from before the start is not needed.
    public void discardLeftover() {
        if (leftover.get()) {
            synchronized (this) {
                if (leftover.getAndSet(false)) {
                    discard();
                }
            }
        }
    }

    Backend install(long appliedIndex) {
        installing = true;
        Backend installed = directory.install(appliedIndex);
        installing = false;
        return installed;
    }

    private void verify(Supplier<Backend> files, CheckpointInfo info) {
        try (Backend backend = files.get()) {
            backend.verify(_ -> requireOpen());
            // RocksDB takes a MANIFEST that has lost its end for that of an earlier state.
            long applied = new MvccStore(backend).appliedIndex();
            if (applied != info.appliedIndex()) {
                throw DamagedStoreException.ofRows(
                        "its checkpoint ends with entry " + applied + " instead of " + info.appliedIndex(), null);
            }
        }
    }

    private void requireOpen() {
        if (closed.getAsBoolean()) {
            throw new BackendClosedException();
        }
    }

    // The store is closed before the engine, and its files then disappear. That is no damage.
    private <T> T whileOpen(Supplier<T> work) throws SnapshotContent.Outdated {
        try {
            requireOpen();
            return work.get();
        } catch (RuntimeException e) {
            if (closed.getAsBoolean()) {
                throw new SnapshotContent.Outdated(e);
            }
            throw e;
        }
    }

    // Damage in these files is not damage of this member's store.
    private <T> T receiving(Supplier<T> work) throws IOException {
        try {
            return whileOpen(work);
        } catch (DiskFullException e) {
            throw new OutOfSpace(e);
        } catch (DamagedStoreException e) {
            throw rejected(e);
        }
    }

    // Without the remedy, which is that for a damaged member.
    private static CheckpointSink.Rejected rejected(UncheckedIOException fault) {
        return new CheckpointSink.Rejected(String.valueOf(fault.getMessage()).replaceFirst("\\); [^;]*$", ")"), fault);
    }

    private static Supplier<Boolean> step(Runnable work) {
        return () -> {
            work.run();
            return true;
        };
    }

    private final class Source implements CheckpointSource {
        private final CheckpointInfo info;
        private final Checkpoint files;
        private final Runnable onDeleted;
        private final Consumer<DamagedData> damaged;
        private @Nullable DamagedStoreException damage;

        Source(CheckpointInfo info, Checkpoint files, Runnable onDeleted, Consumer<DamagedData> damaged) {
            this.damaged = damaged;
            this.info = info;
            this.files = files;
            this.onDeleted = onDeleted;
        }

        @Override
        public CheckpointInfo info() {
            return info;
        }

        @Override
        public byte[] read(long offset, int length) throws IOException {
            return whileSound(() -> files.read(offset, length));
        }

        @Override
        public void verify() throws IOException {
            var _ = whileSound(step(() -> V3Checkpoints.this.verify(files::open, info)));
        }

        // A stop could take the quorum, because the follower is not up to date. The leader hands over instead.
        private <T> T whileSound(Supplier<T> work) throws SnapshotContent.Outdated {
            if (damage == null) {
                try {
                    return whileOpen(work);
                } catch (DamagedStoreException e) {
                    damage = e;
                    damaged.accept(V3Damage.of(e));
                }
            }
            throw new SnapshotContent.Outdated(damage);
        }

        @Override
        public void delete() {
            try {
                files.close();
            } catch (UncheckedIOException e) {
                LOG.warn("cannot delete a checkpoint; the next start does: {}", e.getMessage());
            }
            onDeleted.run();
        }
    }

    private final class Sink implements CheckpointSink {
        private final CheckpointInfo info;
        private final IncomingCheckpoint files;

        Sink(CheckpointInfo info, IncomingCheckpoint files) {
            this.info = info;
            this.files = files;
        }

        @Override
        public long length() {
            return files.length();
        }

        @Override
        public void append(byte[] bytes, int offset, int count) throws IOException {
            var _ = receiving(step(() -> files.append(bytes, offset, count)));
        }

        @Override
        public void finish() throws IOException {
            LOG.info("verifying the received v3 files bytes={}", info.length());
            try {
                var _ = receiving(step(() -> {
                    verify(files::open, info);
                    files.accept();
                }));
            } catch (UncheckedIOException e) {
                // RocksDB reports some damage as an unknown format.
                throw rejected(e);
            }
        }
    }
}
