package io.muster.consensus;

import io.microraft.model.log.SnapshotChunk;
import io.muster.common.os.Reason;
import io.muster.storage.OutOfSpace;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import io.muster.storage.SnapshotDraft;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file of a snapshot that arrives from the leader, part by part and in order. For the transfer's [Worker].
///
/// With a [manifest][SnapshotPart.Manifest], the file is continued after a restart of either member, and from
/// another leader that has the same snapshot. Without one, only the leader of the same term can continue it.
///
/// A checkpoint arrives first, and goes to the replica. It is verified and durable before the snapshot that refers to
/// it is saved.
final class IncomingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshot.class);
    private static final int PARTS_PER_REPORT = 256;

    private final Storage storage;
    private final Replica replica;
    private @Nullable Source source;
    private @Nullable SnapshotDraft draft;
    private @Nullable CheckpointSink checkpoint;
    private int next;
    private volatile boolean lacksSpace;

    sealed interface Progress {}

    /// The part to ask for.
    record Wants(int part) implements Progress {}

    /// The part was not stored. Asking for it again at once would only load the link.
    record Postponed(int part) implements Progress {}

    /// The snapshot is complete, verified and durable.
    record Saved(Snapshot snapshot) implements Progress {}

    /// @param leaderTerm 0 when there is a manifest
    private record Source(SnapshotMeta meta, int parts, SnapshotPart.@Nullable Manifest manifest, int leaderTerm) {}

    IncomingSnapshot(Storage storage, Replica replica) {
        this.storage = storage;
        this.replica = replica;
    }

    /// Stores a part that the leader of this term has sent, if it is the next one.
    Progress add(SnapshotChunk chunk, int leaderTerm) throws IOException {
        SnapshotPart part = (SnapshotPart) chunk.getOperation();
        int number = chunk.getSnapshotChunkIndex();
        SnapshotMeta meta =
                new SnapshotMeta(chunk.getIndex(), chunk.getTerm(), SnapshotMarks.group(chunk.getGroupMembersView()));
        Source from = new Source(
                meta, chunk.getSnapshotChunkCount(), part.manifest(), part.manifest() == null ? leaderTerm : 0);
        if (!part.isIntact(number)) {
            LOG.warn("part {} of the snapshot at index {} was damaged in transit; asking again", number, meta.index());
            return new Postponed(isReceiving(from) ? next : 0);
        }
        try {
            if (!isReceiving(from)) {
                if (number != 0) {
                    return new Wants(0);
                }
                begin(from);
            }
            return number == next ? write(from, Objects.requireNonNull(draft), part.bytes()) : new Wants(next);
        } catch (OutOfSpace e) {
            LOG.warn("cannot receive the snapshot at index {}: {}", meta.index(), Reason.of(e));
            return discard();
        } catch (CheckpointSink.Rejected e) {
            LOG.warn(
                    "the files of the snapshot at index {} are unusable; receiving them again: {}",
                    meta.index(),
                    e.getMessage());
            return discard();
        } catch (SnapshotContent.Outdated _) {
            return new Postponed(0);
        }
    }

    /// Deletes the incomplete files, if there are any.
    Progress discard() throws IOException {
        if (draft != null) {
            draft.discard();
        }
        if (checkpoint != null) {
            replica.discardReceived();
        }
        draft = null;
        checkpoint = null;
        source = null;
        return new Postponed(0);
    }

    /// Closes the incomplete file and keeps it. Call after the worker has stopped.
    void close() throws IOException {
        if (draft != null) {
            draft.close();
        }
    }

    private boolean isReceiving(Source from) {
        return source != null && isSame(source, from);
    }

    private static boolean isSame(Source one, Source other) {
        return one.equals(other);
    }

    private void begin(Source from) throws IOException {
        discard();
        SnapshotPart.Manifest manifest = from.manifest;
        draft = manifest == null
                ? storage.begin(from.meta)
                : storage.resume(from.meta, manifest.length(), manifest.checksum());
        CheckpointInfo files = manifest == null ? null : manifest.checkpoint();
        if (manifest != null && files != null) {
            checkpoint = replica.receive(files);
            next = (int) Math.min(checkpoint.length() / manifest.partBytes(), manifest.checkpointParts() - 1);
        } else {
            // Those of an earlier process may take the space.
            replica.discardReceived();
            next = manifest == null ? 0 : firstMissing(manifest, draft);
        }
        source = from;
        LOG.info("receiving a snapshot index={} parts={} firstPart={}", from.meta.index(), from.parts, next);
    }

    private static int firstMissing(SnapshotPart.Manifest manifest, SnapshotDraft file) {
        return (int) Math.min(manifest.checkpointParts() + file.length() / manifest.partBytes(), manifest.parts() - 1);
    }

    // A resumed file may end within the part.
    private int knownBytes(SnapshotPart.Manifest manifest, long written) {
        return (int) Math.min(written - manifest.offset(next), manifest.size(next));
    }

    private Progress write(Source from, SnapshotDraft file, byte[] bytes) throws IOException {
        SnapshotPart.Manifest manifest = from.manifest;
        if (!hasSpace(manifest == null ? (long) bytes.length * (from.parts - next) : manifest.bytesFrom(next))) {
            return new Postponed(next);
        }
        if (manifest != null && checkpoint != null && next < manifest.checkpointParts()) {
            int known = knownBytes(manifest, checkpoint.length());
            checkpoint.append(bytes, known, bytes.length - known);
            if (++next == manifest.checkpointParts()) {
                checkpoint.finish();
                next = firstMissing(manifest, file);
            }
        } else {
            int known = manifest == null ? 0 : knownBytes(manifest, file.length());
            file.write(bytes, known, bytes.length - known);
            next++;
        }
        if (next < from.parts) {
            if (next % PARTS_PER_REPORT == 0) {
                LOG.info("receiving a snapshot index={} parts={} received={}", from.meta.index(), from.parts, next);
            }
            return new Wants(next);
        }
        if (manifest != null && !matches(file, manifest)) {
            LOG.warn("the snapshot at index {} does not match its checksum; receiving it again", from.meta.index());
            return discard();
        }
        Snapshot saved = storage.save(file);
        draft = null;
        checkpoint = null;
        source = null;
        return new Saved(saved);
    }

    private static boolean matches(SnapshotDraft file, SnapshotPart.Manifest manifest) {
        return file.length() == manifest.length() && file.checksum() == manifest.checksum();
    }

    /// Whether the last snapshot that was offered did not fit. May be called from any thread.
    boolean lacksSpace() {
        return lacksSpace;
    }

    /// Call when the member has applied an entry, and so waits for no snapshot. May be called from any
    /// thread.
    void forgetShortage() {
        if (lacksSpace) {
            lacksSpace = false;
        }
    }

    private boolean hasSpace(long bytes) throws IOException {
        boolean fits = storage.freeSpace().measure() > bytes + storage.log().nextSegmentBytes();
        if (!fits && !lacksSpace) {
            LOG.warn(
                    "the leader's snapshot waits for {} bytes of free space, in the data and WAL directories",
                    bytes + storage.log().nextSegmentBytes());
        }
        lacksSpace = !fits;
        return fits;
    }
}
