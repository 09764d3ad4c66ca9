package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.FaultProxy;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The commands of etcdctl 3 that installers call, against a member that speaks no gRPC.
class V3StatusTest {
    @AutoClose
    private final FaultProxy member = FaultProxy.start();

    @Test
    void healthWaitsForAStartingMember() {
        member.fail("GET /health", 1);
        CommandLine health = etcdctl("endpoint --cluster health");

        assertEquals(0, health.exitCode(), health.err());
        assertTrue(
                health.out().matches(member.url() + " is healthy: successfully committed proposal: took = [\\d.]+ms\n"),
                health.out());
    }

    @Test
    void oneUnhealthyEndpointFailsTheCommand() {
        try (FaultProxy other = FaultProxy.start()) {
            other.answer("GET /health", 200, "{\"health\":\"false\"}");
            CommandLine health = etcdctl("endpoint health --endpoints " + member.url() + " --endpoints " + other.url());

            assertEquals(1, health.exitCode());
            assertTrue(health.out().startsWith(member.url() + " is healthy"), health.out());
            assertTrue(
                    health.err().startsWith(other.url() + " is unhealthy: failed to commit proposal: "), health.err());
            assertTrue(health.err().endsWith("Error: unhealthy cluster\n"), health.err());
        }
    }

    @Test
    void listsMembersAndStatus() {
        member.answer("GET /v2/stats/self", 200, "{\"id\":\"beef\",\"leaderInfo\":{\"leader\":\"beef\"}}");
        member.answer("GET /version", 200, "{\"etcdserver\":\"2.3.8\"}");

        assertEquals(
                "beef, started, one, http://127.0.0.1:2380, " + member.url() + ", false\n",
                etcdctl("member list").out());
        assertTrue(etcdctl("member list -w table").out().contains("|  ID  | STATUS  | NAME |"));
        assertTrue(etcdctl("member list -w json")
                .out()
                .contains("\"members\":[{\"ID\":48879,\"name\":\"one\",\"peerURLs\":["));
        assertTrue(etcdctl("endpoint status").out().contains(", beef, 2.3.8, 0 B, true, false, "));
        assertTrue(etcdctl("endpoint status -w fields").out().contains("\"DBSize\" : 0\n\"Leader\" : 48879\n"));
        assertTrue(etcdctl("member list -w fields").out().startsWith("\"ClusterID\" : "));
    }

    @Test
    void v3CommandDoesNotSucceedAsAnUnknownHelpTopic() {
        assertEquals(1, CommandLine.run(Map.of(), "", List.of("put", "a", "b")).exitCode());
        assertEquals(
                1,
                CommandLine.run(Map.of("ETCDCTL_API", "2"), "", List.of("endpoint", "health"))
                        .exitCode());
    }

    @Test
    void memberListWithV3OptionsNeedsNoApiVariable() {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, false, StandardCharsets.UTF_8);
        List<String> args = List.of("member", "list", "-w", "table", "--command-timeout=60s");
        Map<String, String> env = Map.of("ETCDCTL_ENDPOINTS", member.url());

        assertEquals(0, Etcdctl.run(args, env, InputStream.nullInputStream(), stream, stream));
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("|  ID  | STATUS  | NAME |"));
    }

    @Test
    void passwordMayBeSeparate() {
        etcdctl("member list --user root --password a:b");
        assertEquals(List.of("GET /v2/members as Basic cm9vdDphOmI="), member.requests());
    }

    @Test
    void versionAndHealthNeedNoApiVariable() {
        assertEquals(
                "etcdctl version: 3.5.30\nAPI version: 3.5\n",
                etcdctl("version").out());
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, false, StandardCharsets.UTF_8);
        List<String> args = List.of("--command-timeout=60s", "--endpoints", member.url(), "endpoint", "health");
        assertEquals(0, Etcdctl.run(args, Map.of(), InputStream.nullInputStream(), stream, stream));
        assertEquals(List.of("GET /health"), member.requests());
    }

    private CommandLine etcdctl(String line) {
        Map<String, String> env = Map.of(
                "ETCDCTL_API",
                "3",
                "ETCDCTL_ENDPOINTS",
                "127.0.0.1:" + member.port(),
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s",
                "ETCDCTL_DIAL_TIMEOUT",
                "20s");
        return CommandLine.run(env, "", List.of(line.split(" ", -1)));
    }
}
