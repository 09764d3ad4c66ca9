package io.muster.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// Operations on whole directories.
public final class Directories {
    private Directories() {}

    /// Fails unless files can be created in the directory, after creating it if necessary.
    public static void checkWritable(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw new IOException(existing + " is not a directory; move it away, or choose another path");
        }
        if (!Files.isWritable(existing) || !Files.isExecutable(existing)) {
            throw new IOException(existing + " is not writable; run as the user "
                    + Files.getOwner(existing).getName() + ", or change its permissions");
        }
    }

    /// Fails if the directory is closed to this user, to whom it would look empty or missing.
    public static void checkReadable(Path directory) throws IOException {
        Path visible = directory;
        while (!Files.exists(visible) && visible.getParent() != null) {
            visible = visible.getParent();
        }
        boolean isAbove = !visible.equals(directory);
        if (Files.isDirectory(visible) && !(Files.isExecutable(visible) && (isAbove || Files.isReadable(visible)))) {
            throw new UnusableDataDir("cannot read " + visible + ": permission denied, because it belongs to "
                    + Files.getOwner(visible).getName()
                    + "; give the data to this user with chown -R, in a place that it can reach, or run as the owner");
        }
    }

    /// Deletes a directory with its content, if it exists.
    public static void delete(Path directory) throws IOException {
        empty(directory);
        Files.deleteIfExists(directory);
    }

    /// Deletes the content of a directory, if it exists.
    public static void empty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
