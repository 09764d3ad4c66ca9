package io.muster.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The data directory of a stopped member, locked for an offline change.
public final class StoppedDir implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String BACKUP = "backup-";

    private final Path dataDir;
    private final Path home;
    private final FileChannel lock;

    private StoppedDir(Path dataDir) throws IOException {
        this.dataDir = dataDir;
        this.home = TakenOverDir.home(dataDir);
        this.lock = DataDir.lock(home);
    }

    /// Locks a directory that has a member.
    ///
    /// @throws UnusableDataDir when it has none, is in use, or belongs to another user
    public static StoppedDir ofMember(Path dataDir) throws IOException {
        requireOwn(dataDir);
        if (!DataDir.isOurs(dataDir)) {
            Directories.checkReadable(MemberDir.in(dataDir));
            throw new UnusableDataDir(dataDir + " has no member's data; mount its disk, or correct --data-dir");
        }
        return new StoppedDir(dataDir);
    }

    /// Like [#ofMember], but the directory may be empty or damaged.
    public static StoppedDir of(Path dataDir) throws IOException {
        requireOwn(dataDir);
        FilePermissions.makeDirectory(dataDir);
        return new StoppedDir(dataDir);
    }

    // The member could not open files that another user has created.
    private static void requireOwn(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve("identity"))
                && !Files.exists(dataDir.resolve("lock"))
                && dataDir.toRealPath().endsWith("member")) {
            throw new UnusableDataDir(dataDir + " is inside a data directory; use --data-dir "
                    + dataDir.toRealPath().getParent());
        }
        Path member = MemberDir.of(dataDir);
        requireOwner(Files.exists(member) ? member : dataDir);
        if (!DataDir.isOurs(dataDir) && MemberDir.isForeign(dataDir)) {
            throw new UnusableDataDir(
                    "only etcd has used " + dataDir + "; start Muster on it once, or use etcdctl backup");
        }
    }

    static void requireOwner(Path owned) throws IOException {
        Path process = Path.of("/proc/self");
        if (Files.exists(owned)
                && Files.exists(process)
                && !Files.getOwner(owned).equals(Files.getOwner(process))) {
            String owner = Files.getOwner(owned).getName();
            throw new UnusableDataDir(owned + " belongs to the user " + owner
                    + "; run this command as that user, for example with sudo -u " + owner);
        }
    }

    /// The identity as it was last saved, without pending peer URLs.
    public MemberIdentity identity() {
        return DataDir.inspect(dataDir).orElseThrow();
    }

    /// The last `--wal-dir` of the member; empty if its log is in the data directory.
    public Optional<Path> walDir() throws IOException {
        return LogLocation.saved(MemberDir.find(home, LogLocation.WAL_DIR));
    }

    /// The directory of the v3 store, which may not exist.
    public Path v3() {
        return MemberDir.find(home, "snap").resolveSibling("v3");
    }

    public void saveAddresses(PendingAddresses addresses) throws IOException {
        addresses.save(
                Objects.requireNonNull(MemberDir.identity(home).orElseThrow().getParent()));
        EtcdGuard.placeOrWarn(dataDir);
    }

    /// Deletes the temporary files of commands that were killed.
    public void deleteLeftovers() throws IOException {
        for (Path file : leftovers(dataDir)) {
            Directories.delete(file);
        }
    }

    /// Deletes what killed restores have left in a directory without a member, and leaves a server's own files alone.
    public static void deleteKilledRestores(Path dataDir) throws IOException {
        for (Path file : killedRestores(dataDir)) {
            Directories.delete(file);
        }
    }

    // The server repeats its own restore.
    private static List<Path> killedRestores(Path dataDir) throws IOException {
        return !Files.isDirectory(dataDir) || !Files.isReadable(dataDir)
                ? List.of()
                : leftovers(dataDir).stream()
                        .filter(file -> !file.endsWith(StagingDir.NAME))
                        .toList();
    }

    private static List<Path> leftovers(Path dataDir) throws IOException {
        return list(dataDir).stream()
                .filter(file -> file.getFileName().toString().startsWith(Scratch.PREFIX))
                .toList();
    }

    /// A temporary data directory with a copy of the member and its log.
    public Scratch copy(@Nullable Path walDir) throws IOException {
        deleteLeftovers();
        Scratch copy = Scratch.in(dataDir);
        try {
            DataDirCopy.make(dataDir, walDir, copy.directory(), true);
            copyFacts(copy.directory());
            EtcdGuard.place(copy.directory());
            return copy;
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    /// Copies the small files that describe the member into another data directory.
    public void copyFacts(Path to) throws IOException {
        for (StoredFile fact : StoredFile.with(StoredFile.Fate.COPIED)) {
            String name = fact.fileName();
            Path file = MemberDir.find(home, name);
            if (Files.exists(file)) {
                Path copy = MemberDir.in(to).resolve(name);
                MirroredFile.copy(file, copy);
                DataDir.force(copy);
            }
        }
    }

    /// Forgets the damage that the member has reported, once its files have proved sound.
    public void clearDamageMark() throws IOException {
        if (Files.deleteIfExists(StoredFile.DAMAGED.in(MemberDir.in(home)))) {
            DataDir.force(MemberDir.in(home));
        }
    }

    /// Keeps a durable copy inside the data directory, and returns its path.
    public Path backUp(@Nullable Path walDir, Instant now) throws IOException {
        Path backup = dataDir.resolve(backupName(now));
        try (Scratch copy = copy(walDir)) {
            try (Stream<Path> files = Files.walk(copy.directory())) {
                for (Path file : files.toList()) {
                    DataDir.force(file);
                }
            }
            new MemberDir.Move(copy.directory(), backup).perform();
        }
        return backup;
    }

    /// Moves the present data into a backup directory, and puts another member in its place. That member arrives
    /// last, so an interruption leaves no mixture of both.
    ///
    /// @param made a data directory on the same file system, with its log inside
    /// @return the directories that hold the previous files
    public List<Path> replace(Path made, @Nullable Path walDir, Instant now) throws IOException {
        Path member = MemberDir.in(dataDir);
        requireReplaceable(walDir, "move the directory away, and restore without --replace");
        if (walDir != null) {
            Directories.checkWritable(walDir);
            FilePermissions.makeDirectory(walDir);
        }
        EtcdGuard.place(made);
        List<Path> backups = new ArrayList<>();
        // etcd's files go first, or an interruption would bring their outdated data back.
        setAside(List.of(member, dataDir.resolve("muster"), dataDir.resolve("proxy")), dataDir.resolve(backupName(now)))
                .ifPresent(backups::add);
        if (walDir != null) {
            setAside(logFiles(walDir), walDir.resolve(backupName(now))).ifPresent(backups::add);
            for (Path file : list(MemberDir.in(made).resolve("wal"))) {
                DataDir.force(Files.move(file, walDir.resolve(file.getFileName())));
            }
            DataDir.force(walDir);
            LogLocation.save(MemberDir.in(made), walDir);
            if (Files.deleteIfExists(MemberDir.in(made).resolve("checksums"))) {
                DirectoryChecksums.write(MemberDir.in(made), walDir);
            }
        }
        new MemberDir.Move(MemberDir.in(made), member).perform();
        return backups;
    }

    /// Fails if a command was killed before its new member arrived, which leaves a directory that looks new.
    ///
    /// @throws UnusableDataDir with the ways to continue
    public static void checkRestoreEnded(Path dataDir, @Nullable Path walDir) throws IOException {
        List<Path> killed = killedRestores(dataDir);
        // The server continues a migration.
        if (killed.isEmpty()
                || RenamePlan.isPending(dataDir)
                || DataDir.isOurs(dataDir)
                || MemberDir.isForeign(dataDir)) {
            return;
        }
        Optional<Path> previous = newestBackup(dataDir);
        if (previous.isPresent()) {
            throw new UnusableDataDir("a restore or recovery of " + dataDir + " was interrupted, and left no member."
                    + " Repeat the restore, or return to the previous data: move the content of " + previous.get()
                    + " back into " + dataDir
                    + (walDir == null ? "" : ", and do the same in " + walDir + " if it has such a directory"));
        }
        throw new UnusableDataDir("a restore into " + dataDir + " was interrupted or is still running."
                // A plain restore refuses the log that the first attempt may have written.
                + (walDir == null ? " Repeat the restore" : " Repeat the restore with --replace")
                + ", or to start without its data, delete "
                + killed.stream().map(Path::toString).collect(Collectors.joining(" and ")));
    }

    /// Moves a removed member into a backup directory, so that a new one can start. Root may call this for any user.
    ///
    /// @return the directories that hold its files
    public static List<Path> retire(Path dataDir, @Nullable Path walDir, Instant now) throws IOException {
        List<Path> backups = new ArrayList<>();
        Path lock = TakenOverDir.home(dataDir).resolve("lock");
        boolean hadLock = Files.exists(lock);
        try (StoppedDir stopped = new StoppedDir(dataDir)) {
            if (!hadLock) {
                Files.delete(lock);
            }
            stopped.requireReplaceable(walDir, "move the directory away");
            // Without a member, leftovers would pass for an interrupted restore.
            stopped.deleteLeftovers();
            // The member goes last, so that an interruption leaves it refusing to start.
            if (walDir != null && Files.exists(walDir)) {
                setAside(logFiles(walDir), walDir.resolve(backupName(now))).ifPresent(backups::add);
            }
            setAside(List.of(MemberDir.in(dataDir), dataDir.resolve("muster")), dataDir.resolve(backupName(now)))
                    .ifPresent(backups::addFirst);
        }
        // --wal-dir may name the data directory itself.
        if (backups.size() > 1 && Files.isSameFile(backups.getFirst(), backups.getLast())) {
            backups.removeLast();
        }
        for (Path backup : backups) {
            Files.getFileAttributeView(backup, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(backup.resolveSibling(".")));
        }
        return backups;
    }

    private static List<Path> logFiles(Path walDir) throws IOException {
        return list(walDir).stream()
                .filter(file ->
                        file.getFileName().toString().matches("muster|[-\\p{XDigit}]{16,}\\.(log|wal|closed-at-\\d+)"))
                .toList();
    }

    /// Fails where [#replace] would, before any work is done for it.
    public void requireReplaceable(@Nullable Path walDir, String remedy) throws IOException {
        Path member = MemberDir.in(dataDir);
        if (!MemberDir.moves(home, walDir).isEmpty()
                || (walDir != null
                        && walDir.toAbsolutePath()
                                .normalize()
                                .startsWith(member.toAbsolutePath().normalize()))) {
            throw new UnusableDataDir(dataDir + " has the layout of an earlier release, or --wal-dir is inside "
                    + member + "; " + remedy);
        }
        for (Path part : List.of(member, member.resolve("wal"), member.resolve("snap"), member.resolve("v3"))) {
            if (Files.isSymbolicLink(part)) {
                throw new UnusableDataDir(
                        part + " is a symbolic link, so the new data would be on another disk; " + remedy);
            }
        }
        LogLocation.checkReplaceable(dataDir, walDir);
    }

    private static Optional<Path> setAside(List<Path> files, Path backup) throws IOException {
        for (Path file : files) {
            if (Files.exists(file)) {
                FilePermissions.makeDirectory(backup);
                new MemberDir.Move(file, backup.resolve(file.getFileName())).perform();
            }
        }
        return Optional.of(backup).filter(Files::exists);
    }

    /// Deletes a member that has neither a log entry nor a snapshot, and returns whether it did.
    public static boolean discardIfEmpty(Path dataDir, @Nullable Path walDir) throws IOException {
        try (DataDir files =
                        DataDir.open(dataDir, walDir, DataDir.inspect(dataDir).orElseThrow());
                Storage storage = Storage.open(files, new FileDisk(), SegmentSizes.DEFAULT, Retention.DEFAULT)) {
            if (storage.recovered().snapshot().isPresent()
                    || !storage.recovered().entries().isEmpty()
                    || !files.snap().startsWith(MemberDir.in(dataDir))) {
                return false;
            }
        }
        // After a crash, the next start deletes this folder. Any other name would pass for a killed restore.
        Path staging = dataDir.resolve(StagingDir.NAME);
        try (var _ = new StoppedDir(dataDir);
                Scratch trash = new Scratch(Files.createDirectories(staging), dataDir, /* isTargetNew= */ false)) {
            new MemberDir.Move(MemberDir.in(dataDir), MemberDir.in(trash.directory())).perform();
            for (Path file : walDir == null || !Files.exists(walDir) ? List.<Path>of() : list(walDir)) {
                if (file.getFileName().toString().matches("\\p{XDigit}{16}\\.log")) {
                    Files.delete(file);
                }
            }
        }
        return true;
    }

    /// The newest member that was set aside in a data directory, as a data directory of its own.
    public static Optional<Path> newestBackup(Path dataDir) throws IOException {
        return !Files.isDirectory(dataDir)
                ? Optional.empty()
                : list(dataDir).stream()
                        .filter(file -> file.getFileName().toString().startsWith(BACKUP) && DataDir.isOurs(file))
                        .max(Comparator.naturalOrder());
    }

    static String backupName(Instant now) {
        return BACKUP + TIME.format(now);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
