package io.muster.keyspace.server.raft.engine;

import io.muster.keyspace.server.log.OutOfSpace;
import io.muster.keyspace.server.log.Snapshot;
import io.muster.keyspace.server.log.SnapshotContent;
import io.muster.keyspace.server.log.SnapshotMeta;
import io.muster.keyspace.server.log.Storage;
import io.muster.keyspace.server.loop.EventLoop;
import io.muster.keyspace.server.loop.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that encodes and saves snapshots. The engine's thread only provides an image of the state.
/// The log before a snapshot is kept until the snapshot is durable.
final class SnapshotSaver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSaver.class);
    private static final Duration MOST_PATIENCE = Duration.ofSeconds(30);

    private final Storage storage;
    private final Consumer<Throwable> halt;
    private final Scheduler scheduler;
    private final EventLoop loop;
    private volatile long lastBytes;
    private volatile boolean closed;

    // The newest unsaved snapshot. Older ones need not be saved.
    private final AtomicReference<@Nullable Waiting> waiting = new AtomicReference<>();
    private final AtomicBoolean unsaved = new AtomicBoolean();
    private boolean logged;

    private record Waiting(SnapshotMeta meta, SnapshotSource source) {}

    SnapshotSaver(Storage storage, Scheduler scheduler, Consumer<Throwable> halt) {
        this.scheduler = scheduler;
        this.storage = storage;
        this.halt = halt;
        storage.recovered().snapshot().ifPresent(found -> lastBytes = found.length());
        this.loop = scheduler.newLoop("snapshot-saver", halt);
        loop.start();
    }

    /// The size of the newest snapshot.
    long lastBytes() {
        return lastBytes;
    }

    /// Saves a snapshot of this member's state in the background. Without enough space, the log and the
    /// previous snapshots are kept, and [#retry] tries again.
    void save(SnapshotMeta meta, SnapshotSource source) {
        waiting.set(new Waiting(meta, source));
        loop.execute(this::saveNewest);
    }

    /// Retries to save a snapshot that there was no space for, if there seems to be space.
    void retry() {
        if (unsaved.getAndSet(false) && !closed) {
            loop.execute(this::saveNewest);
        }
    }

    private void saveNewest() {
        Waiting next = waiting.get();
        SnapshotContent image = next == null ? null : next.source.image();
        if (next == null || image == null || closed) {
            return;
        }
        try {
            // A snapshot that may not fit must not use up the space that the log still needs.
            if (storage.freeSpace().measure() < storage.wantedBytes()) {
                later("not enough space for the snapshot and the log");
                return;
            }
            Snapshot saved = storage.save(next.meta, image);
            lastBytes = saved.length();
            next.source.savedAs(saved);
            waiting.compareAndSet(next, null);
            logged = false;
        } catch (OutOfSpace e) {
            later(e.getMessage());
        } catch (Throwable fault) {
            halt.accept(fault);
        }
    }

    private void later(@Nullable String reason) {
        unsaved.set(true);
        if (!logged) {
            logged = true;
            LOG.warn("the snapshot waits for free space, and the log is kept until then: {}", reason);
        }
    }

    /// Records a saved snapshot from another member.
    void received(Snapshot saved) {
        lastBytes = saved.length();
    }

    /// Waits for the snapshot that is being saved, and saves no more.
    @Override
    public void close() {
        closed = true;
        CompletableFuture<Void> idle = new CompletableFuture<>();
        loop.execute(() -> idle.complete(null));
        if (!loop.isStopped() && !scheduler.await(idle, MOST_PATIENCE)) {
            LOG.warn("a snapshot is still being saved");
        }
        loop.stopNow();
    }
}
