package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The first logger of a process fixes the level of its log, so `--debug` has no effect if a class with a logger is
/// used while flags are read. Only a process of its own shows that.
@Tag("integration")
class DebugLogTest {
    private static final String SERVING = "serving clients on ";

    @TempDir
    Path root;

    @Test
    void debugIsObeyedWithoutDataAndWithData() throws Exception {
        try (Servers servers = new Servers(root)) {
            Place place = servers.place("m1");
            for (String data : List.of("without data", "with data")) {
                List<String> log = logUntilServing(place, "--debug");
                assertTrue(log.getLast().contains(SERVING), () -> data + ": " + String.join("\n", log));
                assertTrue(log.stream().anyMatch(line -> line.contains("DEBUG")), () -> data + ": " + log);
            }
        }
    }

    @Test
    void zapWritesObjects() throws Exception {
        try (Servers servers = new Servers(root)) {
            ObjectMapper json = new ObjectMapper();
            for (String line : logUntilServing(servers.place("m1"), "--logger=zap")) {
                JsonNode object = json.readTree(line);
                assertTrue(List.of("info", "warn").contains(object.get("level").asText()), line);
                assertTrue(object.get("ts").asText().endsWith("Z"), line);
                assertFalse(object.get("msg").asText().isEmpty(), line);
            }
        }
    }

    @Test
    void raftLevelAppliesToElections() throws Exception {
        try (Servers servers = new Servers(root)) {
            List<String> usual = logUntilServing(servers.place("m1"), "--log-package-levels=rafthttp=WARNING");
            List<String> quiet = logUntilServing(servers.place("m2"), "--log-package-levels=raft=WARNING");

            assertTrue(usual.stream().anyMatch(line -> line.contains("became leader")), usual::toString);
            assertFalse(usual.stream().anyMatch(line -> line.contains("INFO PeerListener")), usual::toString);
            assertFalse(quiet.stream().anyMatch(line -> line.contains("became leader")), quiet::toString);
            assertTrue(quiet.stream().anyMatch(line -> line.contains("INFO PeerListener")), quiet::toString);
            assertTrue(quiet.getLast().contains(SERVING), quiet::toString);
        }
    }

    private static List<String> logUntilServing(Place place, String flag) throws IOException {
        List<String> command = TestJvm.command(KeyspaceServer.class, flag);
        command.addAll(place.flags());
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        Process process = builder.start();
        try (BufferedReader output = process.inputReader()) {
            List<String> lines = new ArrayList<>();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                if (line.contains(SERVING)) {
                    break;
                }
            }
            return lines;
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}
