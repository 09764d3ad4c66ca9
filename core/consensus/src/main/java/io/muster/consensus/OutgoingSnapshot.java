package io.muster.consensus;

import io.muster.storage.DamagedSnapshot;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import io.muster.storage.SnapshotDirectory;
import io.muster.storage.SnapshotMeta;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A snapshot on its way to one follower, after its checkpoint if it has one. For the engine's thread, except
/// [#read].
final class OutgoingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingSnapshot.class);
    // Each part costs a round trip through the threads of two busy members. Append requests are as large.
    private static final int CHECKPOINT_PART_FACTOR = 3;

    private final SnapshotDirectory snapshots;
    private final Snapshot file;
    private final Checkpoints.@Nullable Shared checkpoint;
    private final SnapshotPart.Manifest manifest;
    // For the worker.
    private boolean checkpointSent;

    sealed interface PartRead {}

    record Sound(SnapshotPart part) implements PartRead {}

    record Damaged(DamagedSnapshot damage, boolean newest) implements PartRead {}

    /// The member is stopping, or its checkpoint is damaged.
    record Closed() implements PartRead {}

    OutgoingSnapshot(
            SnapshotDirectory snapshots, Snapshot file, Checkpoints.@Nullable Shared checkpoint, int partBytes) {
        this.snapshots = snapshots;
        this.file = file;
        this.checkpoint = checkpoint;
        this.manifest = new SnapshotPart.Manifest(
                file.length(),
                file.checksum(),
                checkpoint == null ? partBytes : CHECKPOINT_PART_FACTOR * partBytes,
                checkpoint == null ? null : checkpoint.source().info());
        if (checkpoint != null) {
            checkpoint.acquire();
        }
    }

    SnapshotMeta meta() {
        return file.meta();
    }

    SnapshotPart.Manifest manifest() {
        return manifest;
    }

    /// Whether its checkpoint was deleted to free disk space.
    boolean isDropped() {
        return checkpoint != null && checkpoint.isDropped();
    }

    /// @param complete whether the follower has no further need of it
    void close(boolean complete) {
        if (checkpoint != null) {
            checkpoint.release(complete);
        }
    }

    /// For the worker.
    PartRead read(int part) throws IOException {
        try {
            byte[] bytes = checkpoint != null && part < manifest.checkpointParts()
                    ? readCheckpoint(checkpoint.source(), part)
                    : file.read(manifest.offset(part), manifest.size(part));
            return new Sound(SnapshotPart.of(bytes, manifest));
        } catch (DamagedSnapshot damage) {
            boolean newest = snapshots.newest().filter(file::equals).isPresent();
            snapshots.putAside(file);
            return new Damaged(damage, newest);
        } catch (SnapshotContent.Outdated _) {
            return new Closed();
        }
    }

    // The follower verifies the files, which spares the leader that work. If it starts over, it may have found damage.
    private byte[] readCheckpoint(CheckpointSource source, int part) throws IOException {
        if (part == 0 && checkpointSent) {
            LOG.info("verifying a checkpoint that a member requests again index={}", meta().index());
            source.verify();
            checkpointSent = false;
        }
        checkpointSent |= part == manifest.checkpointParts() - 1;
        return source.read(manifest.offset(part), manifest.size(part));
    }
}
