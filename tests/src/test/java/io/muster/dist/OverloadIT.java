package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.bench.overload.FloodKind;
import io.muster.bench.overload.OverloadBench;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Floods beyond every limit refuse, cut and lose nothing of those who were there before. How long those wait is
/// measured by `./muster bench overload`.
@Tag("load")
class OverloadIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int FILES = 400;

    @TempDir
    Path directory;

    @Test
    void whoWasThereBeforeAFloodIsServedAllTheWhile() throws Exception {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8)) {
            OverloadBench.run(
                    new OverloadBench.Plan(
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(3),
                            Map.of(
                                    FloodKind.CONNECTIONS, 500,
                                    FloodKind.BODIES, 8,
                                    FloodKind.SLOW_HEADS, 100,
                                    FloodKind.WATCHES, 400),
                            /* nice= */ 0,
                            List.of(
                                    "--max-connections=300",
                                    "--max-watches=200",
                                    "--max-body-bytes=40000000",
                                    "--client-timeout=1000"),
                            directory),
                    out);
        }
        String report = text.toString(StandardCharsets.UTF_8);
        System.out.print(report);
        String refusals = report.lines()
                .filter(line -> line.startsWith("refused, by limit: "))
                .findFirst()
                .orElseThrow();
        for (String limit : List.of("connections", "watches", "request-bytes", "client-timeout")) {
            assertTrue(refusals.matches(".*\"" + limit + "\"} [1-9].*"), limit + " refused nobody: " + report);
        }
    }

    /// Connections use up files, and a log that cannot open its next one would stop the member.
    @Test
    void aFloodLeavesTheMemberTheFilesThatItNeeds() throws Exception {
        int port = Ports.free(3);
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + (port + 1);
        List<String> command = List.of(
                "sh",
                "-c",
                "ulimit -n " + FILES + "; exec \"$0\" \"$@\"",
                Image.current().program("keyspace-server").toString(),
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-metrics-urls=http://127.0.0.1:" + (port + 2),
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        List<Socket> crowd = new ArrayList<>();
        try (ServerProcess member = ServerProcess.start("few-files", directory, Map.of(), command)) {
            V2Client before = new V2Client(client);
            Eventually.await("the member", LIMIT, () -> {
                member.requireAlive();
                return before.set("/before", "1").ok();
            });
            openStoreFiles(before);
            for (int i = 0; i < 2 * FILES; i++) {
                crowd.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            for (int i = 0; i < FILES / 4; i++) {
                crowd.add(new Socket(InetAddress.getLoopbackAddress(), port + 1));
                crowd.add(new Socket(InetAddress.getLoopbackAddress(), port + 2));
            }
            for (int i = 0; i < 100; i++) {
                V2Client.Reply reply = before.set("/beside", String.valueOf(i));
                assertTrue(reply.ok(), reply::toString);
            }
            v3(before, "maintenance/defragment", "{}");
            member.requireAlive();
            assertFalse(member.output().contains("Too many open files"), member.output());
        } finally {
            for (Socket each : crowd) {
                each.close();
            }
        }
    }

    // Each defragmentation flushes one value to a file of its own, and the range opens them all.
    private static void openStoreFiles(V2Client client) throws IOException {
        for (int i = 0; i < FILES / 3; i++) {
            v3(client, "kv/put", "{\"key\":\"%04d\",\"value\":\"%s\"}".formatted(i, "A".repeat(1000)));
            v3(client, "maintenance/defragment", "{}");
        }
        v3(client, "kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
    }

    private static void v3(V2Client client, String method, String json) throws IOException {
        V2Client.Reply reply = client.postJson("/v3/" + method, json);
        assertTrue(reply.ok(), reply::toString);
    }
}
