package io.muster.offline.etcd;

import io.muster.common.os.Reason;
import io.muster.host.process.FileLocks;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.EtcdFiles;
import io.muster.storage.MemberDir;
import io.muster.storage.TakenOverDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files of an original etcd 2 or 3 in a data directory.
///
/// @param logs the log files in their order; other files beside them do not count
/// @param snapshots the snapshot files, the newest first
/// @param snap the directory of the snapshots and of the v3 store
record EtcdDirectory(List<Path> logs, List<Path> snapshots, Path snap) {
    private static final Pattern LOG = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");
    private static final Pattern SNAPSHOT = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.snap");
    private static final Pattern RECEIVED_DB = Pattern.compile("[0-9a-f]{16}\\.snap\\.db");

    /// Looks for the files; empty when there are none.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`
    /// @param isTakenOver whether the files are no longer needed, so that some may be gone
    /// @throws UnusableDataDir when there are some, but not all
    static Optional<EtcdDirectory> find(Path dataDir, @Nullable Path walDir, boolean isTakenOver) throws IOException {
        EtcdDirectory directory = list(dataDir, walDir);
        List<Path> logs = directory.logs;
        List<Path> snapshots = directory.snapshots;
        Path member = member(dataDir);
        if (logs.isEmpty() && (isTakenOver || (snapshots.isEmpty() && !Files.exists(member.resolve("snap/db"))))) {
            return Optional.empty();
        }
        if (member.equals(dataDir) && dataDir.toAbsolutePath().normalize().endsWith("member")) {
            throw new UnusableDataDir(dataDir + " is a folder in the data directory of another etcd; use --data-dir="
                    + dataDir.toAbsolutePath().normalize().getParent());
        }
        if (logs.isEmpty()) {
            MemberDir.checkIdentity(dataDir);
            throw new UnusableDataDir(
                    "data directory " + dataDir + " was written by another etcd, but its log is not in "
                            + member.resolve("wal") + "; name the directory of the log with --wal-dir, or restore "
                            + member.resolve("snap/db") + " with etcdutl snapshot restore --skip-hash-check");
        }
        return Optional.of(directory);
    }

    /// The files that exist, however few.
    static EtcdDirectory list(Path dataDir, @Nullable Path walDir) throws IOException {
        Directories.checkReadable(dataDir);
        Directories.checkReadable(dataDir.resolve("member"));
        Path snap = member(dataDir).resolve("snap");
        List<Path> logs = walDir == null ? List.of() : files(walDir, LOG);
        return new EtcdDirectory(
                logs.isEmpty() ? files(member(dataDir).resolve("wal"), LOG) : logs,
                files(snap, SNAPSHOT).reversed(),
                snap);
    }

    /// etcd's files in a migrated directory, wherever they are now.
    static EtcdDirectory left(Path dataDir, @Nullable Path walDir) throws IOException {
        if (!DataDir.isOurs(dataDir)
                || (EtcdFiles.kept(dataDir).isEmpty()
                        && TakenOverDir.origin(dataDir).isPresent())) {
            return list(dataDir, walDir);
        }
        return kept(dataDir);
    }

    /// The files that a migration has set aside.
    static EtcdDirectory kept(Path dataDir) throws IOException {
        List<Path> kept = EtcdFiles.kept(dataDir);
        Path snap = kept.stream()
                .filter(file -> file.endsWith("db"))
                .findFirst()
                .orElse(dataDir.resolve(EtcdFiles.KEPT).resolve("member/snap/db"))
                .resolveSibling("");
        return new EtcdDirectory(
                kept.stream()
                        .filter(file ->
                                LOG.matcher(file.getFileName().toString()).matches())
                        .toList(),
                files(snap, SNAPSHOT).reversed(),
                snap);
    }

    /// Whether there is a v3 store.
    boolean hasDb() {
        return Files.isRegularFile(snap.resolve("db"));
    }

    /// The v3 stores that the leader has sent, and that etcd has not put in place.
    List<Path> receivedDbs() throws IOException {
        return files(snap, RECEIVED_DB);
    }

    /// The Raft index of the newest snapshot; 0 when there is none.
    long snapshotIndex() {
        return snapshots.isEmpty() ? 0 : index(snapshots.getFirst());
    }

    /// Fails when `walDir` is given and the log is not there.
    void checkLogIsIn(@Nullable Path walDir) {
        if (walDir != null && !walDir.equals(logs.getFirst().getParent())) {
            throw new UnusableDataDir(
                    "the log of this etcd is in " + logs.getFirst().getParent() + ", and --wal-dir " + walDir
                            + " has none; omit --wal-dir, or name the directory that etcd uses");
        }
    }

    /// The log files that an entry and all later ones are in.
    ///
    /// @throws Damage when the first ones are missing
    List<Path> logsFrom(long raftIndex) throws Damage {
        for (int i = logs.size() - 1; i >= 0; i--) {
            if (index(logs.get(i)) <= raftIndex) {
                return logs.subList(i, logs.size());
            }
        }
        throw new Damage(
                logs.getFirst(), "the log before it is missing, and no snapshot that could be read replaces that");
    }

    /// Whether a running etcd uses the files.
    boolean isInUse() throws IOException {
        // The newest one first: an etcd gives up the locks of old ones, and must not find them taken.
        for (Path log : logs.reversed()) {
            if (FileLocks.isLocked(log)) {
                return true;
            }
        }
        return false;
    }

    private static Path member(Path dataDir) {
        return Files.isDirectory(dataDir.resolve("member")) ? dataDir.resolve("member") : dataDir;
    }

    private static long index(Path file) {
        return Long.parseUnsignedLong(file.getFileName().toString().substring(17, 33), 16);
    }

    private static List<Path> files(Path directory, Pattern names) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> names.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.comparing(file -> file.getFileName().toString()))
                    .toList();
        } catch (IOException e) {
            throw new IOException(Reason.of(directory, e), e);
        }
    }
}
