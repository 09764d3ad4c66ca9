package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A file that is a mount point, as /etc/hostname and /etc/hosts are in a container. It cannot be renamed or removed.
final class MountPoint {
    private MountPoint() {}

    /// A mount point that cannot be changed. This affects no other file, so a plan continues.
    static final class Unchangeable extends FileSystemException {
        private static final long serialVersionUID = 1L;

        Unchangeable(String path, String cause) {
            super(
                    path,
                    null,
                    "is a mount point that cannot be changed (" + cause + "); unmount it, or use another path");
        }
    }

    /// Writes the file in place, which is not atomic.
    ///
    /// @param shown its path for messages
    static void overwrite(Path file, String shown, Bytes content, int mode, Ownership owner) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new Unchangeable(shown, "not a regular file");
        }
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            // First, so that a secret is never readable under the old mode.
            if (!owner.isOf(file)) {
                owner.give(file);
            }
            if (Root.mode(file) != mode) {
                Files.setAttribute(file, "unix:mode", mode);
            }
            ByteBuffer left = ByteBuffer.wrap(content.toByteArray());
            while (left.hasRemaining()) {
                out.write(left);
            }
            out.truncate(content.size());
            out.force(true);
        } catch (FileSystemException e) {
            throw new Unchangeable(shown, DirectoryHandle.reason(e));
        }
    }
}
