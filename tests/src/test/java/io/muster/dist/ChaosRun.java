package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.chaos.Chaos;
import io.muster.testing.TestJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Runs the fault harness against the distribution, as `./muster chaos` does.
final class ChaosRun {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private ChaosRun() {}

    static void assertNoViolation(String... options) {
        Command chaos = chaos(options);

        System.out.println(chaos.output());
        assertEquals(0, chaos.exitCode(), chaos.output() + chaos.errors());
        assertTrue(chaos.output().endsWith("\n0 violations\n"), chaos.output());
    }

    static Command chaos(String... options) {
        List<String> command =
                TestJvm.command(List.of("-Dmuster.image=" + System.getProperty("muster.image")), Chaos.class, options);
        return Command.run(Path.of("").toAbsolutePath(), Map.of(), command, LIMIT);
    }
}
