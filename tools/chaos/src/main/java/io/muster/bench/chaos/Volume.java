package io.muster.bench.chaos;

import io.muster.bench.Ballast;
import io.muster.bench.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The volume for a member's data. If possible it is a small file system of its own, which can be full and can
/// fail. It is a mounted file on the disk, else in memory, else a plain directory.
final class Volume implements AutoCloseable {
    private static final long BYTES = 320 << 20;
    private static final long LEFT_TO_BALLAST = 4 << 20;

    /// The kinds of volumes, from the most realistic to the least.
    enum Kind {
        DISK("ext4 on the disk"),
        MEMORY("file systems in memory, where a force has no effect"),
        FOLDER("plain directories, which cannot be full or fail");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private final Path folder;
    private final Path image;
    private final Kind kind;
    private final Ballast ballast;
    private boolean failed;
    private @Nullable Stall stall;

    private Volume(Path folder, Path image) {
        this.folder = folder;
        this.image = image;
        this.ballast = new Ballast(folder.resolve("ballast"));
        this.kind = mountImage()
                ? Kind.DISK
                : SystemCommand.succeeds("mount", "-t", "tmpfs", "-o", "size=" + BYTES, "muster", folder.toString())
                        ? Kind.MEMORY
                        : Kind.FOLDER;
    }

    static Volume open(Path folder) {
        Path image = folder.resolveSibling(folder.getFileName() + ".img");
        try {
            Files.createDirectories(folder);
            try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
                file.setLength(BYTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make " + folder, e);
        }
        // No block is reserved for root, for whom the disk would otherwise not be full.
        SystemCommand.succeeds("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        return new Volume(folder, image);
    }

    Kind kind() {
        return kind;
    }

    /// The directory for the member's files.
    Path directory() {
        return folder.resolve("data");
    }

    /// Takes up all free space.
    void fill() {
        try {
            long most = Files.getFileStore(folder).getUsableSpace() - LEFT_TO_BALLAST;
            // This reserves space without writing. If it fails, the ballast is written.
            SystemCommand.succeeds("fallocate", "-l", Long.toString(Math.max(1, most)), bulk().toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot fill " + folder, e);
        }
        ballast.take();
    }

    /// Frees that space.
    void free() {
        ballast.giveBack();
        try {
            Files.deleteIfExists(bulk());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot free " + folder, e);
        }
    }

    /// Makes writes wait up to this long, until [#resume].
    synchronized void stall(Duration wait) {
        stall = new Stall(folder.toString(), wait);
    }

    /// Ends a stall. Until then, even SIGKILL does not end a process that waits. Any thread may call this.
    synchronized void resume() {
        if (stall != null) {
            stall.close();
            stall = null;
        }
    }

    /// Makes every write and force fail, as on a disk that the kernel has shut down.
    void fail() {
        SystemCommand.run("mount", "-o", "remount,abort", folder.toString());
        failed = true;
    }

    boolean hasFailed() {
        return failed;
    }

    /// Mounts a failed volume again, with the data that had reached it. No process may use it.
    void repair() {
        if (failed) {
            SystemCommand.run("umount", folder.toString());
            // A container that started meanwhile still has the failed file system, and would bring it back.
            String copy = image + ".copy";
            SystemCommand.run("cp", "--sparse=always", image.toString(), copy);
            SystemCommand.run("mv", copy, image.toString());
            if (!mountImage()) {
                throw new IllegalStateException("cannot mount " + image + " again");
            }
            failed = false;
        }
    }

    @Override
    public void close() {
        if (kind != Kind.FOLDER) {
            SystemCommand.succeeds("umount", "-l", folder.toString());
        }
        Directories.delete(folder);
    }

    private boolean mountImage() {
        return SystemCommand.succeeds("mount", "-t", "ext4", "-o", "loop", image.toString(), folder.toString());
    }

    private Path bulk() {
        return folder.resolve("ballast.bulk");
    }
}
