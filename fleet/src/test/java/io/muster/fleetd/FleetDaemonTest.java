package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.TestJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The program, started as a process.
class FleetDaemonTest {
    private record Ended(int status, String output) {}

    private static Ended run(String... arguments) throws IOException, InterruptedException {
        List<String> line = TestJvm.command(FleetDaemon.class, arguments);
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }

    @Test
    void itTellsTheVersionThatToolsExpect() throws Exception {
        assertEquals(new Ended(0, "fleetd version v1.0.0\n"), run("--version"));
    }

    @Test
    void aFileThatIsMissingOrADirectoryIsFatal(@TempDir Path directory) throws Exception {
        String file = directory.resolve("none.conf").toString();
        String refusal = "fleetd: --config must be a file that fleetd can read: ";
        assertEquals(new Ended(1, refusal + file + ": no such file or directory\n"), run("--config", file));
        assertEquals(new Ended(1, refusal + directory + ": Is a directory\n"), run("--config=" + directory));
    }

    @Test
    void anUnknownArgumentGivesTheUsage() throws Exception {
        Ended unknown = run("--nope");
        assertEquals(1, unknown.status);
        assertTrue(unknown.output.contains("usage: fleetd"), unknown.output);
    }
}
