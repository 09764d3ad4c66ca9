package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.os.Reason;
import io.muster.keyspace.membership.Revocations;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.keyspace.wire.V3Dump;
import io.muster.offline.Backup;
import io.muster.offline.BoltSnapshot;
import io.muster.offline.NewCluster;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The commands on data directories of members. The members need not run.
final class DataDirCommands {
    private final Terminal terminal;
    private final boolean replace;

    DataDirCommands(Terminal terminal) {
        this(terminal, false);
    }

    /// @param replace whether a target directory may hold a stopped member
    DataDirCommands(Terminal terminal, boolean replace) {
        this.replace = replace;
        this.terminal = terminal;
        silenceServerLog();
    }

    /// Messages about reading the log are meant for the server's users.
    static void silenceServerLog() {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    }

    /// The paths of a data directory.
    ///
    /// @param wal the directory of the log; null when it is inside the data directory
    record DataDirPaths(Path data, @Nullable Path wal) {
        static DataDirPaths of(String data, String wal) {
            return new DataDirPaths(Path.of(data), wal.isEmpty() ? null : Path.of(wal));
        }
    }

    /// `backup`: writes the content of one directory as that of a new cluster's only member.
    ExitCode backUp(DataDirPaths from, DataDirPaths to) throws CommandFailure {
        return copy(from, to, (read, v3) -> begin(NewCluster.alone(read), to, read.image(), v3, OptionalLong.empty()));
    }

    /// `snapshot restore` of a data directory, such as the result of `backup`.
    ExitCode restore(NewCluster cluster, DataDirPaths to, Path directory, OptionalLong bump) throws CommandFailure {
        try {
            prepare(to);
        } catch (UnusableDataDir | IOException | UncheckedIOException e) {
            throw fault(e);
        }
        return copy(new DataDirPaths(directory, null), to, (read, v3) -> {
            begin(cluster.withOrigin(read), to, read.image(), v3, bump);
            warnOfRevocations(cluster, read.image());
        });
    }

    private ExitCode copy(DataDirPaths from, DataDirPaths to, Backup.Target target) throws CommandFailure {
        try {
            Backup backup = Backup.copy(from.data(), from.wal(), to.data(), terminal::printError, target);
            warnOfV3(backup);
            backup.closedBecause()
                    .ifPresent(reason -> terminal.printError(
                            "Warning: the backup serves the v2 API only with --enable-v2=true, because " + reason));
            return ExitCode.OK;
        } catch (UnusableDataDir | IOException | UncheckedIOException e) {
            throw fault(e);
        }
    }

    /// Reads the keys of a directory.
    StoredKeys read(DataDirPaths from) throws CommandFailure {
        try {
            Path room = Path.of(System.getProperty("java.io.tmpdir"));
            return new StoredKeys(from.data(), Backup.of(from.data(), from.wal(), room));
        } catch (UnusableDataDir | IOException | UncheckedIOException e) {
            throw fault(e);
        }
    }

    /// `follow`.
    ExitCode follow(Following following) throws CommandFailure, InterruptedException {
        try {
            return following.run();
        } catch (UnusableDataDir | IOException | UncheckedIOException e) {
            throw fault(e);
        }
    }

    /// `snapshot restore`.
    ///
    /// @param bump the value of `--bump-revision`
    ExitCode restore(NewCluster cluster, DataDirPaths to, SnapshotFile.Content file, OptionalLong bump)
            throws CommandFailure {
        try {
            prepare(to);
            begin(cluster, to, file.image(), file.v3().orElse(null), bump);
            warnOfRevocations(cluster, file.image());
            return ExitCode.OK;
        } catch (UnusableDataDir | IOException | UncheckedIOException e) {
            throw fault(e);
        }
    }

    /// `snapshot restore` of a file in etcd's format.
    ///
    /// @param v2 the v2 state that goes with the file
    ExitCode restore(NewCluster cluster, DataDirPaths to, StoreImage v2, BoltSnapshot file, OptionalLong bump)
            throws CommandFailure {
        try {
            // Before the conversion, which may take minutes.
            prepare(to);
            var _ = RestoredIndex.bump(v2, bump.orElse(0));
            if (file.isOnlyV2()) {
                begin(cluster, to, v2, null, bump);
            } else {
                file.readV3(to.data(), v3 -> begin(cluster, to, v2, v3, bump));
            }
            warnOfRevocations(cluster, v2);
            return ExitCode.OK;
        } catch (UnusableDataDir | IOException | UncheckedIOException e) {
            throw fault(e);
        }
    }

    /// Fails as [#begin] would if the directory is in use.
    void prepare(DataDirPaths to) throws IOException {
        if (replace) {
            NewCluster.prepareReplacement(to.data());
        } else {
            NewCluster.prepare(to.data(), to.wal());
        }
    }

    /// Reports the v3 data that a copy of the directory lacks.
    void warnOfV3(Backup backup) {
        backup.v3Warning().ifPresent(warning -> terminal.printError("Warning: " + warning));
    }

    // A snapshot from before the first revocation does not show whether its cluster has a secret.
    void warnOfRevocations(NewCluster cluster, StoreImage image) {
        if (!image.cluster().revocations().equals(Revocations.NONE)
                || cluster.self().peerUrls().stream().anyMatch(url -> url.startsWith("https:"))) {
            terminal.printError(
                    "Warning: if the cluster has a secret, certificates that were revoked after this snapshot"
                            + " are valid again; repeat etcdctl cert revoke for their names");
        }
    }

    void begin(NewCluster cluster, DataDirPaths to, StoreImage image, @Nullable V3Dump v3, OptionalLong bump)
            throws IOException {
        StoreImage bumped = bump.isPresent() ? RestoredIndex.bump(image, bump.getAsLong()) : RestoredIndex.bump(image);
        V3Dump store = v3 == null ? null : v3.bumpedBy(bump.orElse(0));
        if (replace) {
            List<Path> backups = cluster.replace(to.data(), to.wal(), bumped, store, Instant.now());
            backups.forEach(backup -> terminal.printLine("The previous data is in " + backup));
            if (backups.isEmpty()) {
                terminal.printLine(to.data() + " had no data to replace; if the member has some, correct --data-dir");
            }
        } else {
            cluster.begin(to.data(), to.wal(), bumped, store);
        }
        terminal.printLine(to.data() + " holds the keyspace as of index " + Long.toUnsignedString(image.index())
                + (v3 == null ? "" : " and " + v3.keys() + " v3 keys as of revision " + v3.revision())
                + " for member " + cluster.self().hexId() + " ("
                + cluster.self().name() + ") of the new cluster "
                + Long.toHexString(cluster.clusterId()));
    }

    private static CommandFailure fault(Exception e) {
        return CommandFailure.error(ExitCode.BAD_ARGUMENTS, Reason.of(e));
    }
}
