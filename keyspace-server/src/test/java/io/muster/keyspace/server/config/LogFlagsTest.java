package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.LogLevel;
import io.muster.host.process.LogOutputs;
import io.muster.host.process.StartFailure;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFlagsTest {
    @Test
    void levelAndFormatOfEtcd3Apply() throws StartFailure {
        assertEquals(LogLevel.WARNING, parse("--log-level=warn").levels().all());
        assertTrue(parse("--log-level=debug").debug());
        assertTrue(parse("--log-level=DEBUG").debug());
        assertEquals(LogLevel.WARNING, parse("--log-level=warning").levels().all());
        assertTrue(parse("--log-format=json").json());
        assertFalse(parse("--logger=zap", "--log-format=console").json());
        assertEquals(
                List.of("stderr"), parse("--log-outputs=systemd/journal,stderr").outputs());
    }

    @Test
    void logIsAppendedToAFile(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(dir.resolve("log"), "old\n");
        PrintStream stderr = System.err;
        try {
            LogOutputs.install(parse("--log-outputs=" + file).outputs());
            System.err.println("new");
        } finally {
            System.setErr(stderr);
        }

        List<String> lines = Files.readAllLines(file);
        assertEquals("old", lines.getFirst());
        assertTrue(lines.contains("new"), lines.toString());
    }

    private static LogSettings parse(String... flags) throws StartFailure {
        return ServerConfig.parse(List.of(flags), Map.of()).logging();
    }
}
