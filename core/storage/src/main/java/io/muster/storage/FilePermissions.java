package io.muster.storage;

import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/// The permissions of a member's files, which hold all keys and the hashes of passwords.
///
/// New files and directories belong to their owner alone, whatever the umask. An operator may open a
/// directory to its group, for example for backups; the group may then also read files created in it later.
/// Existing files keep their permissions.
public final class FilePermissions {
    private static final String OWNER = "rwx------";

    private FilePermissions() {}

    /// Creates a directory and its missing parents, for the owner alone.
    public static void makeDirectory(Path directory) throws IOException {
        Files.createDirectories(directory, of(OWNER));
    }

    /// Creates a directory for the users that may read its parent.
    static void makeDirectoryWithin(Path above, Path directory) throws IOException {
        Files.createDirectories(directory, of(isOpenToGroup(above) ? "rwxr-x---" : OWNER));
    }

    /// Opens a file. A new one is readable for the users that may read its directory.
    static FileChannel open(Path file, OpenOption... options) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        boolean isForGroup = directory != null && isOpenToGroup(directory);
        return FileChannel.open(file, Set.of(options), of(isForGroup ? "rw-r-----" : "rw-------"));
    }

    /// The warning for the operator when other users than the owner can access a directory; otherwise empty.
    static Optional<String> warning(Path directory) throws IOException {
        Set<PosixFilePermission> rights = Files.getPosixFilePermissions(directory);
        return PosixFilePermissions.fromString(OWNER).containsAll(rights)
                ? Optional.empty()
                : Optional.of(
                        "users other than its owner can access directory %s (%s), which holds all keys and the hashes"
                                        .formatted(directory, PosixFilePermissions.toString(rights))
                                + " of passwords; unless you want that, run: chmod 700 " + directory);
    }

    private static boolean isOpenToGroup(Path directory) throws IOException {
        return Files.getPosixFilePermissions(directory).containsAll(Set.of(GROUP_READ, GROUP_EXECUTE));
    }

    private static FileAttribute<Set<PosixFilePermission>> of(String rights) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights));
    }
}
