package io.muster.offline;

import io.muster.common.os.Reason;
import io.muster.member.replica.LogWalk;
import io.muster.member.v3.V3Data;
import io.muster.member.v3.V3Disk;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.offline.etcd.UnmigratedData;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.MemberRemains;
import io.muster.storage.Snapshot;
import io.muster.storage.StoppedDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Frees the space of compacted history in a stopped member's v3 store. The steps are those of a running member, so an
/// interruption is no worse than a crash of the member.
public final class Defragmentation {
    private Defragmentation() {}

    public enum Outcome {
        DEFRAGMENTED,
        /// The member has no v3 data, or was restored and creates its store at the first start.
        NO_STORE,
        /// etcd's files are unchanged.
        NOT_MIGRATED
    }

    /// Defragments the store in a data directory.
    ///
    /// @throws UnusableDataDir with the cause and the remedy
    public static Outcome run(Path dataDir) throws IOException {
        Optional<UnmigratedData> etcd = UnmigratedData.find(dataDir);
        if (etcd.isPresent()) {
            if (etcd.get().isInUse()) {
                throw new UnusableDataDir("data directory " + dataDir + " is in use by a running etcd; stop it first");
            }
            return Outcome.NOT_MIGRATED;
        }
        // The owner may have no access to the distribution's files.
        RocksDirectory.loadLibrary();
        try (DataOwner owner = DataOwner.become(dataDir)) {
            try {
                return ofMember(owner.dataDir());
            } catch (DamagedStoreException e) {
                throw new UnusableDataDir(
                        owner.withGivenPath(Reason.of(e)) + "; start the member, and run etcdctl doctor", e);
            } catch (DiskFullException e) {
                throw new UnusableDataDir(owner.withGivenPath(Reason.of(e)) + "; free disk space, and try again", e);
            } catch (IOException | UncheckedIOException | UnusableDataDir e) {
                throw new UnusableDataDir(owner.withGivenPath(Reason.of(e)), e);
            }
        }
    }

    private static Outcome ofMember(Path dataDir) throws IOException {
        try (StoppedDir stopped = StoppedDir.ofMember(dataDir)) {
            if (hasFiles(stopped.v3())) {
                defragment(stopped.v3());
                return Outcome.DEFRAGMENTED;
            }
            if (!DirectoryChecksums.isUnused(dataDir) && hasUsedV3(dataDir, stopped)) {
                throw UnusableDataDir.ofV3(stopped.v3(), "is missing or empty");
            }
            return Outcome.NO_STORE;
        }
    }

    private static void defragment(Path store) {
        try (V3Data data = new V3Data(V3Disk.ROCKSDB, store)) {
            while (data.purge()) {
                // The member may have stopped before it had deleted all compacted history.
            }
            long garbage = data.garbageBytes();
            data.backend().reclaimSpace();
            if (garbage > 0) {
                data.reclaimed(garbage);
                data.backend().flush();
            }
        }
    }

    private static boolean hasUsedV3(Path dataDir, StoppedDir stopped) throws IOException {
        MemberRemains files = new MemberRemains(dataDir, stopped.walDir().orElse(null), _ -> {});
        Snapshot newest = files.snapshots().isEmpty() ? null : files.snapshots().getLast();
        if (newest != null && newest.v3().isPresent()) {
            return true;
        }
        AtomicBoolean found = new AtomicBoolean();
        var _ = new LogWalk(files.log(), newest, 0).through(Long.MAX_VALUE, _ -> found.set(true));
        return found.get();
    }

    private static boolean hasFiles(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isPresent();
        }
    }
}
