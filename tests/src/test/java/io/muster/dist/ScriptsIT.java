package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.PutRequest;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import io.muster.testing.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What entrypoints and test fixtures that were written for etcd look for in a member's process and log.
@Tag("programs")
class ScriptsIT {
    private static final String READY = "ready to serve client requests";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final int port = Ports.free(4);

    @Test
    void readyLineWaitsForAQuorumAndAppearsAtEveryStart() throws IOException {
        String cluster = "--initial-cluster=m0=" + url(1) + ",m1=" + url(3);
        try (ServerProcess first = member(0, Map.of(), cluster, "--logger=zap")) {
            awaitLine(first, "peer link down");
            awaitLine(first, "serving clients on");
            assertFalse(first.output().contains(READY), first.output());
            assertTrue(
                    Files.readString(Path.of("/proc/" + first.pid(), "cmdline")).startsWith("etcd\0"));

            try (ServerProcess other = member(1, Map.of(), cluster, "--initial-cluster-token=other")) {
                awaitLine(first, "\"error\":\"cluster ID mismatch\"");
                assertEquals(0, other.stop());
            }
            Directories.delete(directory.resolve("m1"));

            for (int start = 0; start < 2; start++) {
                Path log = Files.createDirectory(directory.resolve("start-" + start));
                try (ServerProcess second = member(log, 1, Map.of(), cluster)) {
                    awaitLine(second, READY);
                    awaitLine(second, "established TCP streaming connection with remote peer");
                    awaitLine(second, "serving insecure client requests on 127.0.0.1:" + (port + 2) + ", this is");
                    assertTrue(new V2Client(url(2)).set("/a", "1").ok());
                    assertEquals(0, second.stop());
                }
            }
            awaitLine(first, "\"msg\":\"grpc service status changed\",\"service\":\"\",\"status\":\"SERVING\"}");
            assertEquals(
                    1,
                    first.output().lines().filter(line -> line.contains(READY)).count());
        }
    }

    @Test
    void v3IsLoadedBeforeHealthInAnEtcd3ModeOrWithV3Data() throws IOException {
        for (String mode : List.of("3.5", "2.3")) {
            Path classes = directory.resolve("classes-" + mode);
            Map<String, String> options =
                    Map.of("MUSTER_JAVA_OPTS", TestJvm.FAST_START + " -Xlog:class+init:file=" + classes);
            try (ServerProcess member = member(0, options, "--compat=" + mode);
                    V3Channel channel = V3Channel.plain(url(0), LIMIT)) {
                V2Client client = new V2Client(url(0));
                Eventually.await("health", LIMIT, client::healthy);
                int loaded = Files.readAllLines(classes).size();
                assertEquals(
                        mode.equals("2.3"), Files.exists(directory.resolve("m0/member/v3")), "loading writes nothing");
                assertTrue(
                        client.get("/metrics")
                                .body()
                                .contains(
                                        "grpc_server_started_total{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0\n"));

                var reply = channel.call(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("a"))
                                .build())
                        .join();

                assertInstanceOf(V3Channel.Reply.Response.class, reply);
                List<String> late = Files.readAllLines(classes).stream()
                        .skip(loaded)
                        .filter(line ->
                                line.matches(".* Initializing '(io/grpc|io/netty|com/google/protobuf|org/rocksdb)/.*"))
                        .toList();
                // A cold first call initializes several hundred.
                assertTrue(late.size() < 100, late::toString);
                assertFalse(member.output().contains("V3WarmUp"), member.output());
                assertEquals(0, member.stop());
            }
        }
    }

    @Test
    void failedStartEndsAJsonLogWithAFatalLine() throws IOException {
        Files.writeString(directory.resolve("m0"), "not a directory");
        try (ServerProcess member = member(0, Map.of(), "--logger=zap")) {
            awaitLine(member, "\"level\":\"fatal\"");
        }
    }

    private ServerProcess member(int number, Map<String, String> variables, String... more) throws IOException {
        return member(directory, number, variables, more);
    }

    private ServerProcess member(Path logs, int number, Map<String, String> variables, String... more)
            throws IOException {
        List<String> line = new ArrayList<>(List.of(
                Image.current().program("etcd").toString(),
                "--name=m" + number,
                "--data-dir=" + directory.resolve("m" + number),
                "--listen-client-urls=" + url(2 * number),
                "--advertise-client-urls=" + url(2 * number),
                "--listen-peer-urls=" + url(2 * number + 1),
                "--initial-advertise-peer-urls=" + url(2 * number + 1)));
        line.addAll(List.of(more));
        return ServerProcess.start("m" + number, logs, variables, line);
    }

    private String url(int offset) {
        return "http://127.0.0.1:" + (port + offset);
    }

    private static void awaitLine(ServerProcess member, String text) {
        Eventually.await(text, LIMIT, member::output, log -> log.contains(text));
    }
}
