package io.muster.keyspace.server.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots of one member. At least the newest two are kept, so that one damaged file does not cost the
/// member its state. May be used from any thread.
public final class SnapshotDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final String SUFFIX = ".snap";

    private final Path directory;
    private final Disk disk;
    private final long clusterId;
    private final AtomicLong drafts = new AtomicLong();

    // Oldest first.
    private final List<Snapshot> kept;

    private SnapshotDirectory(Path directory, Disk disk, long clusterId, List<Snapshot> kept) {
        this.directory = directory;
        this.disk = disk;
        this.clusterId = clusterId;
        this.kept = kept;
    }

    /// Opens the existing snapshots. Damaged ones are renamed.
    static SnapshotDirectory open(MemberPaths files, Disk disk) throws IOException {
        Path directory = files.snap();
        long clusterId = files.identity().clusterId();
        List<Snapshot> sound = new ArrayList<>();
        for (String name : disk.list(directory)) {
            Path path = directory.resolve(name);
            if (name.endsWith(".tmp")) {
                disk.delete(path);
            } else if (name.endsWith(SUFFIX)) {
                try {
                    sound.add(Snapshot.open(disk, path, clusterId));
                } catch (Snapshot.Damaged e) {
                    LOG.error("snapshot {} {}; a start renames it to {}.broken", path, e.getMessage(), name);
                    putAside(disk, path);
                }
            }
        }
        return new SnapshotDirectory(directory, disk, clusterId, sound);
    }

    /// The newest snapshot; empty when there is none.
    public synchronized Optional<Snapshot> newest() {
        return kept.isEmpty() ? Optional.empty() : Optional.of(kept.getLast());
    }

    /// The Raft index up to which the log is not needed; 0 while there are fewer than two snapshots.
    synchronized long unneededThrough() {
        int first = kept.size() - Retention.SNAPSHOTS_MIN;
        return first < 0 ? 0 : kept.get(first).meta().index();
    }

    /// Starts to write a snapshot. Several may be written at the same time, even of the same index.
    SnapshotDraft begin(SnapshotMeta meta) throws IOException {
        return new SnapshotDraft(meta, disk, path(meta, "-" + drafts.incrementAndGet() + SUFFIX + ".tmp"));
    }

    /// Makes a snapshot durable. A snapshot that is no newer than the newest one is discarded.
    synchronized Snapshot add(SnapshotDraft draft) throws IOException {
        SnapshotMeta meta = draft.meta();
        if (!kept.isEmpty() && kept.getLast().meta().index() >= meta.index()) {
            draft.discard();
            return kept.getLast();
        }
        Path path = path(meta, SUFFIX);
        Snapshot saved = draft.finish(path, clusterId);
        disk.rename(draft.path(), path);
        disk.forceDirectory(directory);
        kept.add(saved);
        LOG.info("snapshot saved index={} term={} bytes={}", meta.index(), meta.term(), saved.length());
        return saved;
    }

    /// Renames a damaged snapshot. It does not count, so the log before it is kept.
    public synchronized void putAside(Snapshot damaged) throws IOException {
        if (kept.remove(damaged) && disk.list(directory).contains(nameOf(damaged.path()))) {
            putAside(disk, damaged.path());
            disk.forceDirectory(directory);
        }
    }

    private static void putAside(Disk disk, Path path) throws IOException {
        disk.rename(path, path.resolveSibling(nameOf(path) + ".broken"));
    }

    private static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }

    /// Removes the oldest snapshots beyond the number to keep.
    synchronized void prune(Retention retention) throws IOException {
        while (retention.isTooManySnapshots(kept.size())) {
            disk.delete(kept.removeFirst().path());
        }
    }

    private Path path(SnapshotMeta meta, String suffix) {
        return directory.resolve("%016x-%016x%s".formatted(meta.index(), meta.term(), suffix));
    }
}
