package io.muster.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `member/superseded`: the member has learned that a restored cluster has succeeded its own.
/// As with the [RemovalMark], only its presence counts.
public final class SupersededMark {
    private static final String FILE = "superseded";

    private SupersededMark() {}

    public static boolean isSet(Path dataDir) {
        return Files.exists(file(dataDir));
    }

    /// Returns once the mark is durable.
    public static void save(Path dataDir) throws IOException {
        RemovalMark.save(dataDir, FILE);
    }

    /// Lets the member start again, after its data has become that of a new cluster.
    public static void clear(Path dataDir) throws IOException {
        if (Files.deleteIfExists(file(dataDir))) {
            DataDir.force(MemberDir.of(dataDir));
        }
    }

    public static Path file(Path dataDir) {
        return MemberDir.of(dataDir).resolve(FILE);
    }
}
