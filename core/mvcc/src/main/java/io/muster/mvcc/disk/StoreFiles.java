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
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Operations on the directories of databases, which have no subdirectories.
final class StoreFiles {
    private StoreFiles() {}

    /// Empty if the directory does not exist.
    static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    static void createDirectory(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDirectory(parent);
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(permissionsIn(parent)));
            sync(parent);
        }
    }

    static void delete(Path directory) throws IOException {
        for (Path file : entries(directory)) {
            Files.deleteIfExists(file);
        }
        Files.deleteIfExists(directory);
    }

    /// For a directory that RocksDB has created, by the umask.
    static void restrict(Path directory) throws IOException {
        restrict(directory, permissionsIn(directory.toAbsolutePath().resolveSibling("")));
        restrictFiles(directory);
    }

    static void restrictFiles(Path directory) throws IOException {
        for (Path file : entries(directory)) {
            restrict(file, permissionsIn(directory));
        }
    }

    private static void restrict(Path file, Set<PosixFilePermission> most) throws IOException {
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.retainAll(most)) {
                Files.setPosixFilePermissions(file, permissions);
            }
        } catch (FileSystemException _) {
            // A compaction has deleted it, or its permissions are not ours to change.
        }
    }

    static Set<PosixFilePermission> filePermissionsIn(Path directory) throws IOException {
        return PosixFilePermissions.fromString(isOpenToGroup(directory) ? "rw-r-----" : "rw-------");
    }

    /// As for a member's other files: the owner's alone, unless the directory is open to its group.
    private static Set<PosixFilePermission> permissionsIn(Path directory) throws IOException {
        return PosixFilePermissions.fromString(isOpenToGroup(directory) ? "rwxr-x---" : "rwx------");
    }

    private static boolean isOpenToGroup(Path directory) throws IOException {
        return Files.getPosixFilePermissions(directory).containsAll(Set.of(GROUP_READ, GROUP_EXECUTE));
    }

    static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
