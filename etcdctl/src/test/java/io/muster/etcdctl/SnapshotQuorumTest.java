package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.MusterCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SnapshotQuorumTest {
    @Test
    void withoutAQuorumSaveWarnsOrFails(@TempDir Path root) {
        try (MusterCluster cluster = MusterCluster.builder()
                .members(2)
                .directory(root.resolve("data"))
                .start()) {
            String url = cluster.clientUrls().getFirst().toString();
            Path file = root.resolve("keys.db");
            CommandLine complete = save(
                    url,
                    "--require-quorum",
                    "--command-timeout=60s",
                    root.resolve("complete.db").toString());
            assertEquals(0, complete.exitCode(), complete.err());
            cluster.members().getLast().stop();

            CommandLine required = save(url, "--require-quorum", "--command-timeout=1s", file.toString());
            assertEquals(1, required.exitCode());
            assertTrue(required.err().contains("did not confirm a quorum"), required.err());
            assertFalse(Files.exists(file));

            CommandLine manual = save(url, file.toString());
            assertEquals(0, manual.exitCode(), manual.err());
            assertTrue(manual.err().contains("may lack acknowledged writes"), manual.err());
            assertTrue(Files.exists(file));
        }
    }

    private static CommandLine save(String url, String... arguments) {
        return CommandLine.run(
                Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS", url, "ETCDCTL_DIAL_TIMEOUT", "20s"),
                "",
                Stream.concat(Stream.of("snapshot", "save"), Stream.of(arguments))
                        .toList());
    }
}
