package io.muster.api.v3.port;

import static io.muster.api.v3.port.ScriptedPort.TIMEOUT_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v2.LocalServer;
import io.muster.api.v3.port.ScriptedPort.Call;
import io.muster.api.v3.port.ScriptedPort.Served;
import io.muster.common.tls.TlsFiles;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchResponse;
import io.muster.http.tls.ServerTls;
import io.muster.http.tls.TlsRules;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The routes of the client port for a client that offers both protocols in ALPN.
@Tag("integration")
class Http2RoutesTest {
    private static final String FORM = "application/x-www-form-urlencoded";

    private ServerTls tls;
    private HttpClient client;

    @BeforeEach
    void issueCertificates(@TempDir Path root) throws Exception {
        TestAuthority authority = new TestAuthority("ca");
        TlsFiles files = new TlsFiles(root.resolve("own.crt"), root.resolve("own.key"), root.resolve("ca.crt"));
        authority.write(root.resolve("ca.crt"));
        authority.issue("alice", "EC").write(root.resolve("own.crt"), root.resolve("own.key"), true);
        tls = ServerTls.of(files, new ServerTls.ClientAuthentication(true, true, false), TlsRules.NONE);
        client = HttpClient.newBuilder().sslContext(files.context()).build();
    }

    @AfterEach
    void closeClient() {
        client.shutdownNow();
    }

    @Test
    void v2IsServedWithoutStartingV3() throws Exception {
        ServerConfig config = ServerConfig.parse(List.of(), Map.of());
        AtomicBoolean started = new AtomicBoolean();
        V3Port.Source v3 = new V3Port.Source(config.v3(), () -> {
            started.set(true);
            throw new IllegalStateException("no v3");
        });
        try (LocalServer server = LocalServer.start(config.clients(), v3, tls)) {
            URI key = server.uri("/v2/keys/a");
            // Larger than the stream's window, and of unknown length.
            byte[] form = ("value=" + "v".repeat(1_500_000)).getBytes(StandardCharsets.US_ASCII);
            HttpRequest.Builder put = request(key)
                    .header("content-type", FORM)
                    .PUT(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(form)));

            assertEquals(201, send(put.expectContinue(true)).statusCode());
            assertTrue(send(request(key)).body().contains("v".repeat(1_500_000) + "\""));
            assertEquals("", send(request(key).HEAD()).body());
            assertTrue(send(request(server.uri("/version"))).body().contains("etcdserver"));
            assertEquals(200, send(request(server.uri("/metrics"))).statusCode());
            assertEquals(
                    403,
                    send(request(key).DELETE().header("origin", "https://example.com"))
                            .statusCode());
            assertFalse(started.get());

            assertEquals(
                    Optional.of("14"), send(grpc(server.uri("/"))).headers().firstValue("grpc-status"));
            assertEquals(200, send(request(key).DELETE()).statusCode());
        }
    }

    @Test
    void grpcAndTheGatewayShareAConnectionAndItsCertificate() throws Exception {
        try (ScriptedPort port = new ScriptedPort(tls)) {
            var watch = client.sendAsync(
                    request(port.uri("/v3/watch"))
                            .POST(BodyPublishers.ofString("{}"))
                            .build(),
                    BodyHandlers.ofInputStream());
            Served served = port.nextStream();
            assertEquals("alice", served.client().caller().certifiedUser());
            served.responses().send(WatchResponse.newBuilder().setWatchId(7).build());
            try (BufferedReader lines = lines(watch.get())) {
                assertEquals("{\"result\":{\"watch_id\":\"7\"}}", lines.readLine());

                var range = client.sendAsync(grpc(port.uri("/")).build(), BodyHandlers.ofByteArray());
                Call call = port.nextCall();
                assertFalse(call.client().viaGateway());
                call.respond(RangeResponse.newBuilder().setCount(1).build());
                assertEquals(7, range.get().body().length);
            }
            ScriptedPort.awaitEnd(served.client());
        }
    }

    @Test
    void gatewayRequestsWaitForMemoryAndLeaveTheQueueAtAReset() throws Exception {
        try (ScriptedPort port = new ScriptedPort(tls, "--max-body-bytes=1000000")) {
            HttpRequest put = request(port.uri("/v3/kv/range"))
                    .POST(BodyPublishers.ofString("{\"key\":\"" + "A".repeat(600_000) + "\"}"))
                    .build();
            var first = client.sendAsync(put, BodyHandlers.ofString());
            Call held = port.nextCall();
            var second = client.sendAsync(put, BodyHandlers.ofString());
            var reset = client.sendAsync(put, BodyHandlers.ofString());
            awaitWaiting(port, 2);
            reset.cancel(true);
            awaitWaiting(port, 1);

            held.respond(RangeResponse.getDefaultInstance());
            port.nextCall().respond(RangeResponse.getDefaultInstance());
            assertEquals("{}{}", first.get().body() + second.get().body());
            assertEquals(HttpClient.Version.HTTP_2, second.get().version());
        }
    }

    @Test
    void concurrentRequestsCountAsConnectionsAndAResetEndsAWatch() throws Exception {
        try (ScriptedPort port = new ScriptedPort(tls, "--max-connections=2")) {
            HttpRequest watch =
                    request(port.uri("/v2/keys/a?wait=true&stream=true")).build();
            HttpRequest.Builder put = request(port.uri("/v2/keys/a"))
                    .header("content-type", FORM)
                    .PUT(BodyPublishers.ofString("value=1"));
            try (BufferedReader first = lines(client.send(watch, BodyHandlers.ofInputStream()))) {
                try (BufferedReader _ = lines(client.send(watch, BodyHandlers.ofInputStream()))) {
                    HttpResponse<String> surplus = send(put);
                    assertEquals(503, surplus.statusCode());
                    assertTrue(surplus.body().contains("--max-connections=2"), surplus.body());
                }
                Eventually.await("a place", () -> send(put).statusCode() == 201);
                assertTrue(first.readLine().contains("\"value\":\"1\""));
            }
            Eventually.await("the end of both watches", () -> send(request(port.uri("/metrics")))
                    .body()
                    .contains("muster_limit_used{limit=\"watches\"} 0\n"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--max-connections=12", "--max-watches=12"})
    void theWatchesOfOneConnectionLeaveRoomForAnother(String limit) throws Exception {
        try (ScriptedPort port = new ScriptedPort(tls, limit)) {
            HttpRequest watch =
                    request(port.uri("/v2/keys/a?wait=true&stream=true")).build();
            List<HttpResponse<InputStream>> open = new ArrayList<>();
            do {
                open.add(client.send(watch, BodyHandlers.ofInputStream()));
            } while (open.getLast().statusCode() == 200);
            assertEquals(503, open.getLast().statusCode());
            assertTrue(open.size() > 8, open.size() + " watches");

            HttpClient other =
                    HttpClient.newBuilder().sslContext(client.sslContext()).build();
            try {
                assertEquals(
                        200, other.send(watch, BodyHandlers.ofInputStream()).statusCode());
            } finally {
                other.shutdownNow();
            }
        }
    }

    @Test
    void slowRequestLosesOnlyItsStream() throws Exception {
        try (ScriptedPort port = new ScriptedPort(tls, "--client-timeout=500")) {
            // A TLS handshake that outlasts this timeout is closed and counted too.
            double before = Eventually.await("a connection", Duration.ofMinutes(1), () -> timeouts(port), _ -> true);
            HttpRequest watch =
                    request(port.uri("/v2/keys/a?wait=true&stream=true")).build();
            try (BufferedReader events = lines(client.send(watch, BodyHandlers.ofInputStream()))) {
                HttpRequest.Builder put = request(port.uri("/v2/keys/a")).header("content-type", FORM);
                var silent = client.sendAsync(
                        put.PUT(BodyPublishers.fromPublisher(_ -> {})).build(), BodyHandlers.discarding());

                Eventually.await("the reset", silent::isCompletedExceptionally);
                assertEquals(before + 1, timeouts(port));
                assertEquals(
                        201, send(put.PUT(BodyPublishers.ofString("value=1"))).statusCode());
                assertTrue(events.readLine().contains("\"value\":\"1\""));
            }
        }
    }

    @Test
    void responseThatItsClientDoesNotTakeTimesOut() throws Exception {
        try (ScriptedPort port = new ScriptedPort(null, "--client-timeout=300");
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), port.uri("/").getPort())) {
            OutputStream out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            // SETTINGS with a window of 0, and HEADERS for GET /version.
            out.write(HexFormat.of().parseHex("000006040000000000" + "000400000000"));
            out.write(HexFormat.of().parseHex("00000c010500000001" + "82860408" + "2f76657273696f6e"));

            port.awaitMetric("muster_limit_refused_total{limit=\"client-timeout\"} 1");
        }
    }

    private double timeouts(ScriptedPort port) throws Exception {
        String prefix = "muster_limit_refused_total{limit=\"client-timeout\"} ";
        return send(request(port.uri("/metrics")))
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .sum();
    }

    private void awaitWaiting(ScriptedPort port, int requests) {
        String line = "muster_limit_waiting{limit=\"v3-body-bytes\"} " + requests + "\n";
        Eventually.await(line, () -> send(request(port.uri("/metrics"))).body().contains(line));
    }

    private static HttpRequest.Builder request(URI plain) {
        return HttpRequest.newBuilder(URI.create(plain.toString().replace("http:", "https:")))
                .timeout(Duration.ofSeconds(TIMEOUT_SECONDS));
    }

    private static HttpRequest.Builder grpc(URI server) {
        return request(server.resolve("/etcdserverpb.KV/Range"))
                .headers("content-type", "application/grpc", "te", "trailers")
                .POST(BodyPublishers.ofByteArray(new byte[5]));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        assertEquals(HttpClient.Version.HTTP_2, response.version());
        return response;
    }

    private static BufferedReader lines(HttpResponse<InputStream> response) {
        assertEquals("200 HTTP_2", response.statusCode() + " " + response.version());
        return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }
}
