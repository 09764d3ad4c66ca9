package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.client.Cluster;
import io.muster.client.Endpoint;
import io.muster.client.TlsOptions;
import io.muster.keyspace.wire.ApiUse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Lines without `ETCDCTL_API`, and a member that is too slow for v2's default timeout, or not ready.
class SlowMemberTest {
    private final AtomicInteger refusals = new AtomicInteger();
    private volatile Duration delay = Duration.ZERO;
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/v2/members", exchange -> {
            exchange.getResponseHeaders().add(ApiUse.HEADER, "2.3.8");
            String members = "{\"members\":[{\"id\":\"1\",\"clientURLs\":[\"" + url + "\"]}]}";
            respond(exchange, refusals.getAndDecrement() > 0 ? 503 : 200, members);
        });
        server.createContext(
                "/v2/keys/a",
                exchange -> respond(exchange, 200, "{\"action\":\"get\",\"node\":{\"key\":\"/a\",\"value\":\"1\"}}"));
        server.createContext(
                "/v2/auth/users/ann",
                exchange -> respond(exchange, exchange.getRequestMethod().equals("PUT") ? 201 : 404, "{}"));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"get a, 1", "user add ann:pw, User ann created"})
    void bareLineWaitsAsLongAsV3(String line, String output) throws Exception {
        delay = Duration.ofMillis(1200);

        assertEquals(new CommandLine(0, output + "\n", ""), run(Map.of("ETCDCTL_ENDPOINTS", url), line));
    }

    @ParameterizedTest
    @CsvSource({"ETCDCTL_API, get a", "ETCDCTL_PEERS, get a", "NONE, get a --quorum", "NONE, --timeout=1s get a"})
    void v2LineIsNotRepeated(String variable, String line) throws Exception {
        refusals.set(1);

        assertEquals(
                2, run(Map.of("ETCDCTL_ENDPOINTS", url, variable, "2"), line).exitCode());
    }

    @ParameterizedTest
    @CsvSource({"get a, 0", "get a z, 1"})
    void bareLineIsRepeatedUntilAMemberResponds(String line, int exitCode) throws Exception {
        refusals.set(2);

        assertEquals(exitCode, run(Map.of("ETCDCTL_ENDPOINTS", url), line).exitCode());
        assertEquals(-1, refusals.get());
    }

    @Test
    void hangingEndpointsLeaveTimeForTheNext() throws Exception {
        try (var hanging = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String urls = ("http://127.0.0.1:" + hanging.getLocalPort() + ",").repeat(4) + url;

            assertEquals(new CommandLine(0, "1\n", ""), run(Map.of("ETCDCTL_ENDPOINTS", urls), "get a"));
        }
    }

    // As etcd's grpc-proxy does.
    @Test
    void endpointWithoutMembersAndVersionServesOnlyGrpc() throws Exception {
        server.removeContext("/v2/members");
        Duration timeout = Duration.ofSeconds(60);
        var cluster = new Cluster(
                List.of(Endpoint.parse(url)), timeout, new TlsOptions("", "", ""), timeout, null, Cluster.Trace.NONE);
        assertTrue(ApiProbe.of(cluster).demandsV3());

        server.createContext("/version", exchange -> respond(exchange, 200, "etcd 0.4.9"));
        assertFalse(ApiProbe.of(cluster).demandsV3());
    }

    private static CommandLine run(Map<String, String> env, String line) throws Exception {
        try (var command = new BackgroundCommand(env, line)) {
            return command.end();
        }
    }

    private void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            Thread.sleep(delay);
            exchange.sendResponseHeaders(status, json.length());
            exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
