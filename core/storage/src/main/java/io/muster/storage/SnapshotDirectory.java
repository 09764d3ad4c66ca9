package io.muster.storage;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots of one member. At least the newest two are kept, so that one damaged file does not cost the
/// member its state. May be used from any thread.
public final class SnapshotDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final String SUFFIX = ".snap";
    // A draft that can be resumed.
    private static final String PARTIAL = ".part.tmp";

    private final Path directory;
    private final Disk disk;
    private final long clusterId;
    private final AtomicLong drafts = new AtomicLong();

    // Oldest first.
    private final List<Snapshot> kept;
    // Held while names change on the disk. The Raft thread does not wait for it to look at `kept`.
    private final Object naming = new Object();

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
            if (name.endsWith(".tmp") && !name.endsWith(PARTIAL)) {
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
        SnapshotDirectory opened = new SnapshotDirectory(directory, disk, clusterId, sound);
        if (!sound.isEmpty()) {
            opened.deletePartialThrough(sound.getLast().meta().index());
        }
        return opened;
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
        return SnapshotDraft.create(meta, disk, path(meta, "-" + drafts.incrementAndGet() + SUFFIX + ".tmp"));
    }

    /// Continues the draft with this content, or begins it. Other partial drafts are deleted.
    SnapshotDraft resume(SnapshotMeta meta, long length, int checksum) throws IOException {
        Path path = path(meta, "-%x-%08x%s".formatted(length, checksum, PARTIAL));
        synchronized (naming) {
            deletePartial(name -> !name.equals(nameOf(path)));
        }
        try {
            return SnapshotDraft.resume(meta, disk, path, length);
        } catch (NoSuchFileException e) {
            return SnapshotDraft.create(meta, disk, path);
        }
    }

    private void deletePartialThrough(long index) throws IOException {
        deletePartial(name -> name.compareTo("%016x".formatted(index + 1)) < 0);
    }

    private void deletePartial(Predicate<String> unwanted) throws IOException {
        for (String name : disk.list(directory)) {
            if (name.endsWith(PARTIAL) && unwanted.test(name)) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    /// Makes a snapshot durable. One that is no newer than the newest is discarded, unless only it can be whole.
    Snapshot add(SnapshotDraft draft) throws IOException {
        SnapshotMeta meta = draft.meta();
        synchronized (naming) {
            Optional<Snapshot> newer = newest().filter(newest -> newest.meta().index() > meta.index()
                    || (newest.meta().index() == meta.index() && newest.isWhole()));
            if (newer.isPresent()) {
                draft.discard();
                return newer.get();
            }
            Path path = path(meta, SUFFIX);
            Snapshot saved = draft.finish(path, clusterId);
            disk.rename(draft.path(), path);
            disk.forceDirectory(directory);
            synchronized (this) {
                kept.removeIf(replaced -> replaced.path().equals(path));
                kept.add(saved);
            }
            deletePartialThrough(meta.index());
            LOG.info("snapshot saved index={} term={} bytes={}", meta.index(), meta.term(), saved.length());
            return saved;
        }
    }

    /// Reads and checks the newest snapshot, and renames it if it is damaged.
    ///
    /// @param afterBytes gets the size of each piece that was read
    /// @throws DamagedSnapshot when the member needs a new snapshot
    public void verifyNewest(LongConsumer afterBytes) throws IOException {
        Snapshot checked = newest().orElse(null);
        if (checked == null) {
            return;
        }
        try {
            var _ = Snapshot.open(disk, checked.path(), clusterId, afterBytes);
        } catch (Snapshot.Damaged | NoSuchFileException e) {
            // Otherwise it may have been replaced or pruned meanwhile.
            if (newest().filter(checked::equals).isPresent()) {
                putAside(checked);
                throw new DamagedSnapshot(
                        checked.path(),
                        e instanceof NoSuchFileException ? "is missing" : String.valueOf(e.getMessage()),
                        e);
            }
        }
    }

    /// Renames a damaged snapshot. It does not count, so the log before it is kept.
    public void putAside(Snapshot damaged) throws IOException {
        synchronized (naming) {
            if (forget(damaged) && disk.list(directory).contains(nameOf(damaged.path()))) {
                putAside(disk, damaged.path());
                disk.forceDirectory(directory);
            }
        }
    }

    private synchronized boolean forget(Snapshot snapshot) {
        return kept.remove(snapshot);
    }

    private static void putAside(Disk disk, Path path) throws IOException {
        disk.rename(path, path.resolveSibling(nameOf(path) + ".broken"));
    }

    private static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }

    /// Removes the oldest snapshots beyond the number and size to keep.
    ///
    /// @param pinned the indices of snapshots to keep in addition
    void prune(Retention retention, List<Long> pinned) throws IOException {
        for (Snapshot unwanted : takeUnwanted(retention, pinned)) {
            disk.delete(unwanted.path());
        }
    }

    private synchronized List<Snapshot> takeUnwanted(Retention retention, List<Long> pinned) {
        int wanted = retention.snapshotsToKeep(
                kept.reversed().stream().map(Snapshot::length).toList());
        List<Snapshot> unwanted = new ArrayList<>(kept.subList(0, kept.size() - wanted));
        unwanted.removeIf(snapshot -> pinned.contains(snapshot.meta().index()));
        kept.removeAll(unwanted);
        return unwanted;
    }

    private Path path(SnapshotMeta meta, String suffix) {
        return directory.resolve("%016x-%016x%s".formatted(meta.index(), meta.term(), suffix));
    }
}
