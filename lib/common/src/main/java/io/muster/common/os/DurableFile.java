package io.muster.common.os;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/// Replaces small files so that readers, and a start after a power loss, see either the old or the new content.
public final class DurableFile {
    public static final String OWNER_ONLY = "rw-------";

    private DurableFile() {}

    /// Writes a file, whatever the umask.
    ///
    /// @param permissions such as `rw-r-----`
    public static void write(Path file, String text, String permissions) throws IOException {
        replace(file, text, draft -> draft.setPermissions(PosixFilePermissions.fromString(permissions)));
    }

    /// Writes a file with the owner, group and mode of an existing one.
    public static void writeLike(Path file, String text, Path model) throws IOException {
        PosixFileAttributes wanted = Files.readAttributes(model, PosixFileAttributes.class);
        replace(file, text, draft -> {
            // After `chown etcd FILE`, the owner is not in the group, which matters only if that has access.
            try {
                draft.setGroup(wanted.group());
            } catch (IOException e) {
                if (wanted.permissions().contains(PosixFilePermission.GROUP_READ)) {
                    throw e;
                }
            }
            draft.setPermissions(wanted.permissions());
            draft.setOwner(wanted.owner());
        });
    }

    private interface Attributes {
        void setOn(PosixFileAttributeView draft) throws IOException;
    }

    private static void replace(Path file, String text, Attributes attributes) throws IOException {
        Path draft = Files.createTempFile(directory(file), ".draft", "");
        try {
            try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                Channels.newOutputStream(channel).write(text.getBytes(StandardCharsets.UTF_8));
                attributes.setOn(
                        Files.getFileAttributeView(draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS));
                channel.force(true);
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        forceDirectory(directory(file));
    }

    /// Makes the renames in a directory durable.
    public static void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private static Path directory(Path file) {
        return file.toAbsolutePath().resolveSibling("");
    }
}
