package io.muster.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Puts etcd's files back, as they were before [MigratedLayout]. Muster's return to `muster` ([TakenOverDir]), so
/// Muster can continue with all its data until etcd has written again.
public final class EtcdRollback {
    private final Path dataDir;
    private final Path member;
    private final Path kept;
    private final RenamePlan plan;

    private EtcdRollback(Path dataDir, RenamePlan plan) {
        this.dataDir = dataDir;
        this.member = MemberDir.in(dataDir);
        this.kept = dataDir.resolve(EtcdFiles.KEPT);
        this.plan = plan;
    }

    /// Prepares the directory of a stopped member for etcd.
    ///
    /// @return false when etcd's files were in place already
    /// @throws UnusableDataDir when etcd could not start with its data afterwards; nothing has then changed
    public static boolean perform(Path dataDir) throws IOException {
        return perform(dataDir, () -> {});
    }

    static boolean perform(Path dataDir, Runnable beforeStep) throws IOException {
        Path kept = dataDir.resolve(EtcdFiles.KEPT);
        if (!Files.isDirectory(dataDir)) {
            throw new UnusableDataDir(dataDir + " is not a directory; mount its disk, or correct --data-dir");
        }
        // A process without access sees no files.
        StoppedDir.requireOwner(Files.exists(kept) ? kept : dataDir);
        boolean wasInterrupted = RenamePlan.isUnfinished(dataDir);
        MigratedLayout.resume(dataDir);
        Path home = TakenOverDir.home(dataDir);
        List<MemberDir.Move> moves = EtcdFiles.moves(dataDir);
        if (moves.isEmpty()) {
            requireInPlace(dataDir, home);
            return wasInterrupted;
        }
        for (MemberDir.Move move : moves) {
            if (!Files.exists(SpareEtcdWal.locate(dataDir, move))) {
                throw new UnusableDataDir("etcd's file " + move.to() + " is missing; mount its disk, or go back to etcd"
                        + " with a snapshot");
            }
        }
        try (FileChannel _ = DataDir.lock(dataDir);
                FileChannel _ = home.equals(dataDir) ? null : DataDir.lock(home)) {
            Path base = dataDir.toAbsolutePath();
            try (RenamePlan plan = new RenamePlan(base)) {
                new EtcdRollback(base, plan).prepare();
                beforeStep.run();
                plan.commit();
            }
            RenamePlan.finish(dataDir, beforeStep);
        }
        return true;
    }

    private static void requireInPlace(Path dataDir, Path home) throws IOException {
        boolean isGuarded =
                Files.exists(MemberDir.in(dataDir).resolve("identity")) || Files.isDirectory(EtcdGuard.inSnap(dataDir));
        if (isGuarded
                || (EtcdFiles.inPlace(dataDir, null).isEmpty()
                        && EtcdFiles.ofV04(dataDir).isEmpty())) {
            throw new UnusableDataDir(dataDir + " has no files of etcd: it was not migrated, or they were deleted;"
                    + " go back to etcd with a snapshot");
        }
        if (!home.equals(dataDir)) {
            DataDir.lock(home).close();
        }
    }

    private void prepare() throws IOException {
        List<MemberDir.Move> moves = EtcdFiles.moves(dataDir);
        boolean hasMember = Files.exists(member.resolve("identity"));
        if (hasMember) {
            moveMember();
        } else if (TakenOverDir.home(dataDir).equals(dataDir)) {
            requireNoMember();
        }
        boolean needsMember = moves.stream().anyMatch(move -> move.from().startsWith(member));
        // Later versions would take an empty `member` for a new one, and ignore the files of etcd 2.0.0 beside it.
        if (!needsMember && Files.exists(member) && RenamePlan.canRename(member, dataDir)) {
            plan.delete(member);
        } else {
            for (Path guard : EtcdGuard.all(dataDir)) {
                if (Files.isDirectory(guard)) {
                    plan.delete(guard);
                }
            }
        }
        Path conf = dataDir.resolve(MigratedLayout.V04_CONF);
        Set<Path> folders = new LinkedHashSet<>();
        // In reverse, so that etcd 0.4 stays locked out until its log is back.
        for (MemberDir.Move move : moves.reversed()) {
            if (move.from().equals(conf)
                    && Files.exists(conf)
                    && Files.readString(conf).equals(MigratedLayout.V04_GUARD)) {
                plan.delete(conf);
            }
            // A spare copy may be on another file system. It is deleted with its folder.
            var _ = plan.moveOrCopy(SpareEtcdWal.locate(dataDir, move), move.from());
            Path folder = move.to();
            while (folder != null && !folder.endsWith(EtcdFiles.KEPT)) {
                folder = folder.getParent();
            }
            folders.add(folder == null ? kept : folder);
        }
        folders.add(kept);
        for (Path folder : folders) {
            if (Files.exists(folder)) {
                plan.delete(folder);
            }
        }
    }

    // `member` was deleted, and perhaps filled by somebody else since.
    private void requireNoMember() throws IOException {
        MemberDir.checkIdentity(dataDir);
        List<Path> others = EtcdFiles.inPlace(dataDir, null);
        if (!others.isEmpty()) {
            throw new UnusableDataDir(dataDir + " has other data of etcd, such as " + others.getFirst()
                    + "; to use the files from before the migration, move " + member + " away");
        }
    }

    private void moveMember() throws IOException {
        Optional<Path> walDir = LogLocation.saved(member.resolve(LogLocation.WAL_DIR));
        TakenOverDir.checkIsFree(dataDir, walDir.orElse(null));
        if (walDir.isPresent() && LogLocation.hadLog(member) && !DataDir.holdsLog(walDir.get())) {
            throw new UnusableDataDir("the member's log in " + walDir.get() + " is gone; mount its disk. If you have"
                    + " emptied that directory, move " + member + " away too, and try again");
        }
        LogLocation.check(dataDir, walDir.orElse(null), new FileDisk());
        Path to = MemberDir.in(dataDir.resolve(TakenOverDir.NAME));
        plan.write(to.resolve(TakenOverDir.ORIGIN), Files.readString(kept.resolve(TakenOverDir.ORIGIN)));
        Optional<String> ofEtcd = EtcdFiles.source(dataDir);
        Optional<String> ofMember = TakenOverDir.source(dataDir);
        // With `origin` alone, the member would pass for one that 0.1.0 migrated from these files.
        if (ofMember.isEmpty() || (ofEtcd.isPresent() && !ofEtcd.equals(ofMember))) {
            plan.write(to.resolve(TakenOverDir.ETCD_SOURCE), ofEtcd.orElse(""));
        }
        plan.makeDirectory(to.resolve("snap"));
        Path wal = member.resolve("wal");
        boolean isLogInside = walDir.isPresent() && Files.exists(wal) && Files.isSameFile(wal, walDir.get());
        for (Path file : MemberDir.content(member)) {
            if (file.endsWith(LogLocation.WAL_DIR)) {
                plan.delete(file);
            } else if (isMusters(file) && !(isLogInside && file.startsWith(wal))) {
                if (plan.moveOrCopy(file, to.resolve(member.relativize(file)))) {
                    plan.delete(file);
                }
            }
        }
        Path v3 = member.resolve("v3");
        if (Files.isDirectory(v3, LinkOption.NOFOLLOW_LINKS) && RenamePlan.canRename(v3, dataDir)) {
            plan.delete(v3);
        }
        if (walDir.isPresent()) {
            Path log = walDir.get().resolve(TakenOverDir.NAME);
            for (Path file : TakenOverDir.content(walDir.get())) {
                if (file.getFileName().toString().matches("\\p{XDigit}{16}\\.(log|closed-at-\\d+)|next\\.tmp")) {
                    plan.move(file, log.resolve(file.getFileName()));
                }
            }
            plan.write(to.resolve(LogLocation.WAL_DIR), LogLocation.text(to, log));
        }
    }

    private static boolean isMusters(Path file) {
        String name = file.getFileName().toString();
        return !name.startsWith(EtcdFiles.KEPT) && !name.startsWith(".") && !name.equals("lost+found");
    }
}
