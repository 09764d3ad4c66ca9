package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.common.os.Mounts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A folder that stands for `/`. Paths are resolved as after chroot(2): neither `..` nor a link leads out of the
/// folder. Root only follows links that no other user could have created.
public class Root {
    private static final int MAX_LINKS = 40;
    private static final int MAX_READ = 16 << 20;
    static final int FOLDER_MODE = 0755;

    private final Path folder;

    Root(Path folder) {
        this.folder = folder;
    }

    /// Uses a folder as the root. A missing folder is created by the first write.
    ///
    /// @throws NotDirectoryException when the path is not a folder
    public static Root at(Path folder) throws NotDirectoryException {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new NotDirectoryException(folder.toString());
        }
        return new Root(folder.toAbsolutePath().normalize());
    }

    public Path folder() {
        return folder;
    }

    /// The real path of an absolute path. A link at its end is not followed, because a write replaces it.
    ///
    /// @throws IOException when links form a cycle
    public Path resolve(String path) throws IOException {
        return walk(path, false);
    }

    /// The content of a file, or empty when there is none. Links are followed, and invalid UTF-8 becomes U+FFFD.
    ///
    /// @throws FileSystemException also when the file is larger than 16 MB
    public Optional<String> read(String path) throws IOException {
        Path file = walk(path, true);
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_READ + 1);
            if (content.length > MAX_READ) {
                throw new FileSystemException(path, null, "is larger than 16 MB");
            }
            return Optional.of(new String(content, StandardCharsets.UTF_8));
        }
    }

    /// The content of a file in a user's home, or empty when there is none. The user must have permission to
    /// read it.
    ///
    /// @throws IOException also when a link of the user is in the path
    Optional<Bytes> readAs(Ownership reader, String path) throws IOException {
        Path file = walk(path, true);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (DirectoryHandle place = place(above(file))) {
            return Optional.of(place.read(file, reader));
        }
    }

    /// The path of the file that a link leads to.
    String followLinks(String path) throws IOException {
        return displayPath(walk(path, true));
    }

    boolean isFolder(String path) throws IOException {
        return Files.isDirectory(walk(path, true));
    }

    /// The names of the regular files in a folder, sorted.
    SortedSet<String> files(String path) throws IOException {
        Path directory = walk(path, true);
        SortedSet<String> names = new TreeSet<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                        .forEach(file -> names.add(file.getFileName().toString()));
            }
        }
        return names;
    }

    /// Writes a file atomically: other programs never see a part of it, or the content with another mode.
    /// Only a [MountPoint] is written in place.
    ///
    /// @param mode permission bits, set-uid, set-gid and sticky included
    /// @return whether the file was changed
    boolean write(String path, Bytes content, int mode, Ownership owner) throws IOException {
        Path file = resolve(path);
        if (isSame(file, content, mode) && owner.isOf(file)) {
            return false;
        }
        makeFolders(above(file));
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(displayPath(file), null, "is a folder");
        }
        try {
            put(file, draft -> {
                DirectoryHandle.fill(draft, content);
                owner.give(draft);
                Files.setAttribute(draft, "unix:mode", mode);
            });
        } catch (FileSystemException e) {
            // Where other users can change the path, it may lead elsewhere by now.
            if (!Mounts.isMountPoint(file) || isWritableByOthers(file)) {
                throw e;
            }
            MountPoint.overwrite(file, displayPath(file), content, mode, owner);
        }
        return true;
    }

    /// Writes a file of the system. An existing file keeps its mode, owner and group.
    ///
    /// @param mode of a new file, which belongs to root
    boolean rewrite(String path, Bytes content, int mode) throws IOException {
        Path file = resolve(path);
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? write(path, content, mode(file), Ownership.of(file))
                : write(path, content, mode, Ownership.ROOT);
    }

    /// Writes a file that only root can read.
    public void writeSecret(String path, Bytes content) throws IOException {
        write(path, content, 0600, Ownership.ROOT);
    }

    /// Removes a file or a link.
    ///
    /// @return whether it existed
    public boolean delete(String path) throws IOException {
        Path file = resolve(path);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (DirectoryHandle place = place(above(file))) {
            return Files.deleteIfExists(place.entry(file));
        } catch (FileSystemException e) {
            throw Mounts.isMountPoint(file)
                    ? new MountPoint.Unchangeable(displayPath(file), DirectoryHandle.reason(e))
                    : e;
        }
    }

    /// Replaces a path by a link.
    ///
    /// @return whether the link was changed
    boolean link(String path, String target) throws IOException {
        Path link = resolve(path);
        if (Files.isSymbolicLink(link)
                && Files.readSymbolicLink(link).toString().equals(target)) {
            return false;
        }
        makeFolders(above(link));
        delete(path);
        put(link, draft -> Files.createSymbolicLink(draft, Path.of(target)));
        return true;
    }

    /// Creates a folder with this mode and owner. Missing folders above it belong to root and have mode 0755.
    /// Existing folders stay as they are.
    void makeFolder(String path, int mode, Ownership owner) throws IOException {
        Path made = walk(path, true);
        if (!Files.isDirectory(made)) {
            makeOne(made, mode, owner, makeFolders(above(made)));
        }
    }

    /// @return whether other users can move or replace the folder
    private boolean makeFolders(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return isShared(path);
        }
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new NotDirectoryException(displayPath(path));
        }
        boolean isShared = makeFolders(above(path));
        makeOne(path, FOLDER_MODE, Ownership.ROOT, isShared);
        return isShared;
    }

    /// Creates one folder. The permissions are set again after the umask was applied.
    private void makeOne(Path path, int mode, Ownership owner, boolean isShared) throws IOException {
        Set<PosixFilePermission> permissions = permissions(mode);
        try (DirectoryHandle place = place(above(path), isShared)) {
            place.put(path, draft -> {
                Files.createDirectory(draft, PosixFilePermissions.asFileAttribute(permissions));
                Files.setPosixFilePermissions(draft, permissions);
                owner.give(draft);
            });
        }
    }

    private void put(Path path, DirectoryHandle.EntryWriter writer) throws IOException {
        try (DirectoryHandle place = place(above(path))) {
            place.put(path, writer);
        }
    }

    private DirectoryHandle place(Path at) throws IOException {
        return place(at, isShared(at));
    }

    private DirectoryHandle place(Path at, boolean isShared) throws IOException {
        return isShared ? DirectoryHandle.untrusted(folder, at) : DirectoryHandle.trusted(at);
    }

    /// Whether other users can replace an entry.
    boolean isWritableByOthers(Path entry) throws IOException {
        return isShared(above(entry));
    }

    private boolean isShared(Path at) throws IOException {
        return at.startsWith(folder) && (!Ownership.isWritableByRootOnly(folder) || shared(at) != null);
    }

    /// The first folder of a path in which other users can change entries, or null. The root folder itself does
    /// not count, because the caller has chosen it.
    private @Nullable Path shared(Path place) throws IOException {
        if (place.equals(folder)) {
            return null;
        }
        Path at = folder;
        for (Path part : folder.relativize(place)) {
            at = at.resolve(part);
            if (!Files.isDirectory(at)) {
                return null;
            }
            if (!Ownership.isWritableByRootOnly(at)) {
                return at;
            }
        }
        return null;
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        StringBuilder text = new StringBuilder();
        for (int bit = 8; bit >= 0; bit--) {
            text.append((mode >> bit & 1) == 1 ? "xwr".charAt(bit % 3) : '-');
        }
        return PosixFilePermissions.fromString(text.toString());
    }

    static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) & 07777;
    }

    static boolean isSame(Path file, Bytes content, int mode) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && Files.size(file) == content.size()
                && mode(file) == mode
                && Bytes.of(Files.readAllBytes(file)).equals(content);
    }

    private Path walk(String path, boolean followLast) throws IOException {
        Deque<String> ahead = new ArrayDeque<>();
        Path at = folder;
        int links = 0;
        push(ahead, path);
        while (!ahead.isEmpty()) {
            String part = ahead.pop();
            if (part.isEmpty() || part.equals(".")) {
                continue;
            }
            if (part.equals("..")) {
                at = at.equals(folder) ? folder : above(at);
                continue;
            }
            Path next = at.resolve(part);
            if (!Files.isSymbolicLink(next) || (ahead.isEmpty() && !followLast)) {
                at = next;
                continue;
            }
            if (++links > MAX_LINKS) {
                throw new IOException("the links of " + path + " form a cycle");
            }
            Path shared = shared(at);
            if (shared != null) {
                throw new UntrustedSymlink(
                        path,
                        displayPath(next),
                        Files.getOwner(next, LinkOption.NOFOLLOW_LINKS).getName(),
                        displayPath(shared));
            }
            String target = Files.readSymbolicLink(next).toString();
            at = target.startsWith("/") ? folder : at;
            push(ahead, target);
        }
        return at;
    }

    /// The path as seen from the system below the root.
    String displayPath(Path path) {
        return "/" + folder.relativize(path);
    }

    private static void push(Deque<String> ahead, String path) {
        String[] parts = path.split("/", -1);
        for (int i = parts.length - 1; i >= 0; i--) {
            ahead.push(parts[i]);
        }
    }

    private static Path above(Path path) {
        Path parent = path.getParent();
        return parent == null ? path : parent;
    }
}
