package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a migrated member the usual layout: its files go from `muster/member` ([TakenOverDir]) to `member`, and
/// etcd's to [EtcdFiles#KEPT]. [EtcdRollback] is the reverse.
///
/// Files move, and the directories `member`, `wal` and `snap` stay, because they may be mount points or links.
public final class MigratedLayout {
    /// etcd 0.4 opens its log only after it has parsed this file.
    static final String V04_CONF = "conf";

    static final String V04_GUARD = "Muster uses this directory. To go back to etcd, run: etcdctl revert\n";

    private static final Logger LOG = LoggerFactory.getLogger(MigratedLayout.class);

    private final Path dataDir;
    private final @Nullable Path walDir;
    private final Path home;
    private final RenamePlan plan;

    private MigratedLayout(Path dataDir, @Nullable Path walDir, RenamePlan plan) {
        this.dataDir = dataDir;
        this.walDir = walDir;
        this.home = dataDir.resolve(TakenOverDir.NAME);
        this.plan = plan;
    }

    /// Completes a move in either direction that a crash has interrupted. Call before anything reads the directory.
    ///
    /// @throws UnusableDataDir when that fails
    public static void resume(Path dataDir) {
        if (RenamePlan.isUnfinished(dataDir)) {
            try (FileChannel _ = DataDir.lock(dataDir)) {
                RenamePlan.finish(dataDir, () -> {});
            } catch (IOException e) {
                throw unfinished(dataDir, e);
            }
        }
    }

    /// Changes the layout, unless that was done, or there was no migration. etcd must be stopped, and must not have
    /// written since the migration.
    ///
    /// @throws UnusableDataDir when the member cannot start
    public static void enter(Path dataDir, @Nullable Path walDir) {
        enter(dataDir, walDir, () -> {});
    }

    static void enter(Path dataDir, @Nullable Path walDir, Runnable beforeStep) {
        rearrange(dataDir, walDir, beforeStep);
        SpareEtcdWal.keep(dataDir);
    }

    private static void rearrange(Path dataDir, @Nullable Path walDir, Runnable beforeStep) {
        Path home = TakenOverDir.home(dataDir);
        if (home.equals(dataDir) || !Files.exists(MemberDir.in(home).resolve("identity"))) {
            return;
        }
        try (FileChannel _ = DataDir.lock(home);
                FileChannel _ = DataDir.lock(dataDir)) {
            LogLocation.check(home, TakenOverDir.log(walDir), new FileDisk());
            beforeStep.run();
            try {
                commit(dataDir, walDir, true);
            } catch (IOException e) {
                if (RenamePlan.isPending(dataDir)) {
                    throw e;
                }
                LOG.warn(
                        "the member's files stay in {}, so back up that folder instead of {}: {}",
                        home,
                        MemberDir.in(dataDir),
                        Reason.of(e));
                commit(dataDir, walDir, false);
            }
            RenamePlan.finish(dataDir, beforeStep);
        } catch (IOException e) {
            if (RenamePlan.isPending(dataDir)) {
                throw unfinished(dataDir, e);
            }
            // A full disk must not keep the member from starting.
            LOG.warn("cannot move etcd's outdated files out of {}; do not back them up: {}", dataDir, Reason.of(e));
        }
    }

    private static void commit(Path dataDir, @Nullable Path walDir, boolean withMember) throws IOException {
        Path base = dataDir.toAbsolutePath();
        try (RenamePlan plan = new RenamePlan(base)) {
            var layout = new MigratedLayout(base, walDir == null ? null : walDir.toAbsolutePath(), plan);
            boolean hadFiles = layout.setEtcdAside();
            if (withMember) {
                layout.moveMember();
            }
            if (hadFiles || withMember) {
                layout.guard();
                plan.commit();
            }
            if (hadFiles) {
                LOG.info(
                        "moving etcd's files to {}; to go back to etcd, stop this member and run: etcdctl revert"
                                + " --data-dir {}",
                        dataDir.resolve(EtcdFiles.KEPT),
                        dataDir);
            }
        }
    }

    private void guard() throws IOException {
        for (Path guard : EtcdGuard.all(dataDir)) {
            if (Files.isRegularFile(guard)) {
                // A killed etcd has left its file.
                Files.delete(guard);
            }
            if (!Files.exists(guard)) {
                plan.makeDirectory(guard);
            }
        }
    }

    private boolean setEtcdAside() throws IOException {
        List<Path> files = new ArrayList<>(EtcdFiles.inPlace(dataDir, walDir));
        Optional<String> saved = TakenOverDir.sourceOfEtcdsFiles(dataDir);
        String source = saved.orElse("");
        Path conf = dataDir.resolve(V04_CONF);
        List<Path> ofV04 = source.contains("\nversion=4\n") ? EtcdFiles.ofV04(dataDir) : List.of();
        if (files.isEmpty() && ofV04.isEmpty()) {
            return false;
        }
        if (saved.isEmpty()) {
            throw new IOException("only etcd's files tell its version");
        }
        if (!ofV04.isEmpty() && Files.exists(conf)) {
            files.addFirst(conf);
        }
        files.addAll(ofV04);
        List<MemberDir.Move> moves = new ArrayList<>();
        Set<Path> folders = new LinkedHashSet<>(List.of(dataDir.resolve(EtcdFiles.KEPT)));
        for (Path file : files) {
            Path keeper = EtcdFiles.keeper(dataDir, file);
            Path folder = keeper.resolve(EtcdFiles.KEPT);
            folders.add(folder);
            moves.add(new MemberDir.Move(file, folder.resolve(keeper.relativize(file))));
        }
        // An earlier migration's, if etcd's files were restored from a backup since.
        for (Path folder : folders) {
            if (Files.exists(folder)) {
                plan.move(folder, folder.resolveSibling(EtcdFiles.KEPT + "-" + StoppedDir.backupName(Instant.now())));
            }
        }
        Path kept = dataDir.resolve(EtcdFiles.KEPT);
        plan.write(kept.resolve(EtcdFiles.LIST), MoveList.toText(dataDir, moves));
        plan.write(
                kept.resolve(TakenOverDir.ORIGIN), TakenOverDir.origin(dataDir).orElse(""));
        plan.write(kept.resolve(TakenOverDir.SOURCE), source);
        for (MemberDir.Move move : moves) {
            plan.move(move.from(), move.to());
            if (move.from().equals(conf)) {
                plan.write(conf, V04_GUARD);
            }
        }
        return true;
    }

    private void moveMember() throws IOException {
        Path from = MemberDir.in(home);
        Path to = MemberDir.in(dataDir);
        Path log = TakenOverDir.log(walDir);
        for (Path directory : List.of(home, from, from.resolve("wal"), from.resolve("snap"), from.resolve("v3"))) {
            requireMovable(directory, dataDir);
        }
        for (Path file : MemberDir.content(from)) {
            Path name = from.relativize(file);
            if (!Set.of(TakenOverDir.ORIGIN, TakenOverDir.ETCD_SOURCE, LogLocation.WAL_DIR)
                            .contains(name.toString())
                    && !name.endsWith(EtcdGuard.NAME)) {
                var _ = plan.moveOrCopy(file, to.resolve(name));
            }
        }
        if (walDir != null && log != null) {
            requireMovable(log, walDir);
            for (Path file : TakenOverDir.content(log)) {
                plan.move(file, walDir.resolve(file.getFileName()));
            }
            if (Files.exists(log)) {
                plan.delete(log);
            }
            plan.write(to.resolve(LogLocation.WAL_DIR), LogLocation.text(to, walDir));
        }
        boolean hasOthers = TakenOverDir.content(home).stream()
                .anyMatch(file -> !file.equals(from) && !file.endsWith("lock") && !TakenOverDir.isScratch(file));
        plan.delete(hasOthers ? from : home);
    }

    // The operator has chosen a disk for it.
    private static void requireMovable(Path directory, Path base) throws IOException {
        if (Files.isSymbolicLink(directory) || !RenamePlan.canRename(directory, base)) {
            throw new IOException(directory + " is a symbolic link or a mount point");
        }
    }

    private static UnusableDataDir unfinished(Path dataDir, IOException e) {
        return new UnusableDataDir(
                "cannot finish moving the files in data directory " + dataDir + ": " + Reason.of(e)
                        + ". Correct that, and try again",
                e);
    }
}
