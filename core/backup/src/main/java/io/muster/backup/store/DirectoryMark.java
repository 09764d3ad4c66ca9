package io.muster.backup.store;

import io.muster.common.os.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Optional;

/// Tells a backup directory from the empty one that is left when its file system is not mounted. The first
/// writer creates an empty file in it, and each member records that it has seen that file.
final class DirectoryMark {
    static final String NAME = ".muster-backup";

    private final Path root;
    private final Optional<Path> record;
    private final ExpectedMounts mounts;
    private volatile boolean seen;

    /// @param record the member's file; empty for other programs
    DirectoryMark(Path root, Optional<Path> record, ExpectedMounts mounts) {
        this.root = root;
        this.record = record;
        this.mounts = mounts;
    }

    /// Fails unless the directory is marked, or may be a new one.
    ///
    /// @return whether it is marked
    boolean check() throws IOException {
        try {
            Files.readAttributes(root.resolve(NAME), BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            mounts.check(root);
            if (seen || isRecorded()) {
                throw new IOException("the directory has lost its file " + NAME
                        + ", so its file system is probably not mounted; mount it, or create that file to begin a new"
                        + " backup here");
            }
            return false;
        }
        if (!seen) {
            remember();
        }
        return true;
    }

    /// Marks a new directory.
    void create() throws IOException {
        try {
            Files.createFile(root.resolve(NAME));
        } catch (FileAlreadyExistsException e) {
            // Another member was faster.
        }
        DurableFile.forceDirectory(root);
    }

    private synchronized void remember() throws IOException {
        if (record.isPresent() && !isRecorded()) {
            DurableFile.write(record.get(), text(), DurableFile.OWNER_ONLY);
        }
        seen = true;
    }

    private boolean isRecorded() throws IOException {
        return record.isPresent()
                && Files.exists(record.get())
                && Arrays.equals(Files.readAllBytes(record.get()), text().getBytes(StandardCharsets.UTF_8));
    }

    private String text() {
        return "1\n" + root + "\n";
    }
}
