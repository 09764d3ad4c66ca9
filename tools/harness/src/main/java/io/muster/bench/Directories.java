package io.muster.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// Operations on the directories of a run.
public final class Directories {
    private Directories() {}

    /// The type of the file system of a directory, for instance `ext4`.
    ///
    /// @throws IllegalArgumentException when it is in memory, where nothing waits for a disk
    public static String diskType(Path folder) throws IOException {
        String type = Files.getFileStore(folder).type();
        if (type.equals("tmpfs")) {
            throw new IllegalArgumentException(
                    folder + " is on a tmpfs, which is no disk; choose another directory with --dir=FOLDER");
        }
        return type;
    }

    /// The size of a file, or of all files in a directory, in bytes.
    public static long size(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            return files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /// Deletes a directory with its content. A missing one is fine.
    public static void delete(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).forEach(Directories::deleteOne);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + folder, e);
        }
    }

    private static void deleteOne(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + file, e);
        }
    }
}
