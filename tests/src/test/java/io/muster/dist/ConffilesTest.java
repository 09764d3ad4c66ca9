package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// If a released conffile changes, even in a comment, dpkg prompts on every machine that has edited it, and an
/// unattended upgrade fails.
class ConffilesTest {
    private static final Path FILES = Path.of(System.getProperty("muster.sources", ".."), "dist/package/default");

    @ParameterizedTest
    @CsvSource({
        "discovery-server, 0a726b5fe23b",
        "etcd, b1ffb9bba3b3",
        "etcd2, 6d5922f1059c",
        "fleet, 67d7a79cf600",
        "muster-boot, 420488b349a0"
    })
    void releasedConffileIsUnchanged(String name, String fingerprint) throws IOException {
        assertEquals(fingerprint, Fingerprint.of(Files.readString(FILES.resolve(name))), name);
    }
}
