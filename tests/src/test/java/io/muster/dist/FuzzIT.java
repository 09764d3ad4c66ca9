package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.fuzz.Fuzz;
import io.muster.testing.TestJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class FuzzIT {
    @Test
    void randomOperationsAreAnsweredAsRealEtcdAnswersThem() {
        Tool.requireEtcd();
        Command fuzz = Command.run(
                Path.of("").toAbsolutePath(),
                Map.of(),
                TestJvm.command(
                        List.of("-Dmuster.image=" + System.getProperty("muster.image")),
                        Fuzz.class,
                        "--ops=2000",
                        "--seed=1"),
                Duration.ofMinutes(10));

        assertEquals(0, fuzz.exitCode(), fuzz.output() + fuzz.errors());
        assertTrue(fuzz.output().contains("2000 v3 operations, no unexplained difference\n"), fuzz.output());
        assertTrue(fuzz.output().matches("(?s).*user rejected=\\d+, user served=\\d+.*"), fuzz.output());
        assertTrue(fuzz.output().endsWith("2000 operations, no unexplained difference\n"), fuzz.output());
    }
}
