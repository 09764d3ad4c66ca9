package io.muster.mvcc.disk;

import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directory `store-N` of one database. The empty file `store-N.incomplete` exists while it is created, filled or
/// deleted, so each of these takes effect in one step, and a store that has lost files is never taken for garbage.
record Generation(Path root, long number) {
    private static final Pattern NAME = Pattern.compile("store-([1-9]\\d{0,17})(\\.incomplete)?");

    /// The complete and the incomplete ones, oldest first.
    static List<Generation> list(Path root) {
        try {
            return entries(root).stream()
                    .map(path -> NAME.matcher(path.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Generation(root, Long.parseLong(name.group(1))))
                    .distinct()
                    .sorted(Comparator.comparingLong(Generation::number))
                    .toList();
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    /// Removes the root if it is empty.
    static void removeRoot(Path root) {
        try {
            if (!Files.isSymbolicLink(root) && entries(root).isEmpty()) {
                Files.deleteIfExists(root);
            }
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    Path path() {
        return root.resolve("store-" + number);
    }

    boolean isComplete() {
        return !Files.exists(marker());
    }

    /// Creates it empty and incomplete.
    void create() {
        try {
            createDirectory(root.toAbsolutePath());
            mark();
            deleteFiles();
            createDirectory(path().toAbsolutePath());
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    void complete() {
        try {
            Files.deleteIfExists(marker());
            sync(root);
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    void delete() {
        try {
            if (Files.exists(path())) {
                mark();
                deleteFiles();
                sync(root);
            }
            Files.deleteIfExists(marker());
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    /// RocksDB creates files by the umask. The directory keeps others out, but a copy of the files would not.
    void restrictFiles() {
        try {
            for (Path file : entries(path())) {
                try {
                    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
                    if (permissions.retainAll(permissionsIn(path()))) {
                        Files.setPosixFilePermissions(file, permissions);
                    }
                } catch (FileSystemException _) {
                    // A compaction has deleted it, or its permissions are not ours to change.
                }
            }
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    private Path marker() {
        return root.resolve("store-" + number + ".incomplete");
    }

    private void mark() throws IOException {
        if (isComplete()) {
            Files.createFile(
                    marker(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        sync(root);
    }

    private void deleteFiles() throws IOException {
        for (Path file : entries(path())) {
            Files.deleteIfExists(file);
        }
        Files.deleteIfExists(path());
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    private static void createDirectory(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDirectory(parent);
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(permissionsIn(parent)));
            sync(parent);
        }
    }

    /// As for a member's other files: the owner's alone, unless the directory is open to its group.
    private static Set<PosixFilePermission> permissionsIn(Path directory) throws IOException {
        boolean group = Files.getPosixFilePermissions(directory).containsAll(Set.of(GROUP_READ, GROUP_EXECUTE));
        return PosixFilePermissions.fromString(group ? "rwxr-x---" : "rwx------");
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
