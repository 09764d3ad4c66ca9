package io.muster.common.os;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Writes a file so that a full disk leaves its previous content intact. A new file is private to its owner.
public final class ReplacedFile {
    private static final FileAttribute<?> FOR_OWNER_ALONE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(DurableFile.OWNER_ONLY));

    private ReplacedFile() {}

    public static void write(Path file, byte[] content) throws IOException {
        boolean exists = Files.exists(file);
        Path target = exists && Files.isRegularFile(file) ? file.toRealPath() : file.toAbsolutePath();
        Path directory = target.getParent();
        boolean special = exists
                && (!Files.isRegularFile(file)
                        || !Files.isWritable(file)
                        || file.startsWith("/dev/stdout")
                        || file.startsWith("/dev/fd"));
        boolean danglingLink = !exists && Files.isSymbolicLink(file);
        if (special || danglingLink || directory == null || !Files.isWritable(directory)) {
            overwrite(file, content);
            return;
        }
        Path part = Files.createTempFile(directory, ".etcdctl", ".part");
        try {
            overwrite(part, content);
            try {
                if (exists) {
                    copyAccess(target, part);
                }
                Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
            } catch (FileSystemException e) {
                // A mount point, or another user's file, cannot be replaced.
                Files.delete(part);
                overwrite(file, content);
            }
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private static void copyAccess(Path from, Path to) throws IOException {
        PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
        PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        view.setOwner(old.owner());
        view.setGroup(old.group());
        view.setPermissions(old.permissions());
    }

    private static void overwrite(Path file, byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, Set.of(CREATE, TRUNCATE_EXISTING, WRITE), FOR_OWNER_ALONE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            if (Files.isRegularFile(file)) {
                channel.force(true);
            }
        }
    }
}
