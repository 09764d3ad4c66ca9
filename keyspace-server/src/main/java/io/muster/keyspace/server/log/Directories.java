package io.muster.keyspace.server.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// Operations on whole directories.
public final class Directories {
    private Directories() {}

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
