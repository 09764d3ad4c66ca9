package io.muster.consensus;

import io.muster.common.os.Reason;
import io.muster.storage.OutOfSpace;
import io.muster.storage.SnapshotContent;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encodes and saves snapshots in the background, one at a time. The log before a snapshot is kept until the
/// snapshot is durable. For the engine's thread.
final class SnapshotSaver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSaver.class);

    private final Storage storage;
    private final Worker worker;
    private final Runnable onSaved;

    // The newest unsaved snapshot. Older ones need not be saved.
    private @Nullable Unsaved waiting;
    private @Nullable Unsaved saving;
    private boolean lacksSpace;

    private record Unsaved(SnapshotMeta meta, SnapshotContent content) {}

    /// @param onSaved called when a snapshot has become durable
    SnapshotSaver(Storage storage, Worker worker, Runnable onSaved) {
        this.storage = storage;
        this.worker = worker;
        this.onSaved = onSaved;
    }

    /// Saves a snapshot. Without enough space, the log and the previous snapshots are kept, and [#retry] tries
    /// again.
    void save(SnapshotMeta meta, SnapshotContent content) {
        if (waiting != null && !waiting.equals(saving)) {
            waiting.content.release();
        }
        waiting = new Unsaved(meta, content);
        retry();
    }

    boolean isSaving() {
        return saving != null;
    }

    /// Whether the last attempt failed for lack of space.
    boolean lacksSpace() {
        return lacksSpace;
    }

    /// Starts to save the waiting snapshot, if there is one.
    void retry() {
        Unsaved next = waiting;
        if (next != null && saving == null) {
            saving = next;
            next.content.whenReady(() -> worker.run(() -> write(next), obstacle -> finished(next, obstacle)));
        }
    }

    // Returns why there is no space; empty when the snapshot is saved or outdated.
    private Optional<String> write(Unsaved snapshot) throws IOException {
        // A snapshot that may not fit must not use up the space that the log still needs.
        long wanted = storage.wantedBytes(snapshot.content);
        if (storage.freeSpace().measure() < wanted) {
            return Optional.of("not enough space for the snapshot and the log, which need " + wanted + " bytes");
        }
        try {
            storage.save(snapshot.meta, snapshot.content);
            return Optional.empty();
        } catch (OutOfSpace e) {
            return Optional.of(Reason.of(e));
        } catch (SnapshotContent.Outdated e) {
            return Optional.empty();
        }
    }

    private void finished(Unsaved snapshot, Optional<String> obstacle) {
        saving = null;
        if (obstacle.isEmpty() || !snapshot.equals(waiting)) {
            snapshot.content.release();
        }
        if (obstacle.isPresent() && !lacksSpace) {
            LOG.warn("the snapshot waits for free space, and the log is kept until then: {}", obstacle.get());
        }
        lacksSpace = obstacle.isPresent();
        if (!lacksSpace) {
            if (snapshot.equals(waiting)) {
                waiting = null;
            }
            onSaved.run();
            retry();
        }
    }
}
