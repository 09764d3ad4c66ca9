package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Demo;
import io.muster.testing.TestJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class DemoIT {
    @Test
    void theDemoFormsAClusterThatOutlivesItsLeader() {
        Path sources = Path.of(System.getProperty("muster.sources")).toAbsolutePath();
        Command demo = Command.run(
                sources,
                Map.of(),
                TestJvm.command(List.of("-Dmuster.image=" + System.getProperty("muster.image")), Demo.class, "--check"),
                Duration.ofMinutes(5));

        assertEquals(0, demo.exitCode(), demo.output() + demo.errors());
        assertTrue(demo.output().endsWith("The cluster survived a leader failure with no data loss.\n"), demo.output());
    }
}
