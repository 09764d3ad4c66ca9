package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DemoIT {
    @Test
    void theDemoFormsAClusterThatOutlivesItsLeader() {
        Path sources = Path.of(System.getProperty("muster.sources")).toAbsolutePath();
        Command demo = Command.run(
                sources,
                Map.of(),
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Dmuster.image=" + System.getProperty("muster.image"),
                        "io.muster.bench.Demo",
                        "--check"),
                Duration.ofMinutes(5));

        assertEquals(0, demo.exitCode(), demo.output() + demo.errors());
        assertTrue(demo.output().endsWith("The cluster survived a leader failure with no data loss.\n"), demo.output());
    }
}
