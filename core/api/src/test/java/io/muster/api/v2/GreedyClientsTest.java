package io.muster.api.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.http.server.ClientLimits;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.testing.Eventually;
import io.muster.testing.WireClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A client cannot keep what other clients need.
class GreedyClientsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String VERSION = "GET /version HTTP/1.1\r\nHost: h\r\n\r\n";

    private final List<AutoCloseable> open = new ArrayList<>();
    private final LocalServer server;

    GreedyClientsTest() throws IOException {
        server = LocalServer.start(
                new ManualClock(),
                TestSettings.within(new ClientLimits(100, 10, 10, 100_000, 1 << 20, Duration.ofHours(1))));
        open.add(server);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void aWatchEndsWhenItsClientLeavesAfterExtraBytes() throws Exception {
        for (int lines : List.of(1, 1_000, 50_000)) {
            try (WireClient watch = watch()) {
                watch.send("\r\n".repeat(lines));
            }
            assertTrue(server.awaitNoWatches(LONG), lines + " lines");
        }
    }

    @Test
    void aRequestBehindAWatchIsServed() throws Exception {
        WireClient watch = watch();
        watch.send(VERSION.replace("Host", "Padding: " + "x".repeat(3_000) + "\r\nHost"));
        assertEquals(201, client().exchange("PUT", "/v2/keys/w", "value=1").status());

        assertTrue(watch.chunk().isPresent());
        assertFalse(watch.chunk().isPresent());
        assertEquals(200, watch.answer("GET").status());
    }

    @Test
    void idleConnectionsMakeRoomForAProbe() throws Exception {
        ServerSocketChannel socket = ServerSocketChannel.open();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        URI port = URI.create("http://127.0.0.1:" + socket.socket().getLocalPort());
        open.add(server.monitor(socket));
        WireClient active = client(port);
        WireClient idle = client(port);
        assertEquals(200, idle.exchange("GET", "/livez").status());

        for (int i = 0; i < 110; i++) {
            assertEquals(200, active.exchange("GET", "/livez").status());
            assertEquals(200, client(port).exchange("GET", "/livez").status());
        }
        assertTrue(idle.isHungUpOn());
    }

    @Test
    void uploadsWithoutPermissionLeaveRoomForPermittedWrites() throws Exception {
        assertEquals(201, put("root", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}"));
        assertEquals(200, put("root", "/v2/auth/enable", ""));
        String own = "{\"kv\":{\"write\":[\"/own/*\"]}}";
        assertEquals(201, put("root", "/v2/auth/roles/app", "{\"role\":\"app\",\"permissions\":" + own + "}"));
        assertEquals(
                200, put("root", "/v2/auth/users/app", "{\"user\":\"app\",\"password\":\"pw\",\"roles\":[\"app\"]}"));
        assertEquals(
                200,
                put("root", "/v2/auth/roles/guest", "{\"role\":\"guest\",\"revoke\":{\"kv\":{\"write\":[\"/*\"]}}}"));

        for (String start : List.of("PUT /v2/keys/own/a", "POST /keys/own/a", "POST /log-in")) {
            client().send(start + " HTTP/1.1\r\nHost: h\r\nAccept: text/html\r\nContent-Length: 40000\r\n\r\n"
                    + "x".repeat(30_000));
        }
        WireClient monitor = client();
        Eventually.await("the uploads", LONG, () -> monitor.exchange("GET", "/metrics")
                .body()
                .contains("muster_limit_used{limit=\"unauthorized-body-bytes\"} 90000"));

        assertEquals(201, put("app", "/v2/keys/own/a", "value=" + "x".repeat(90_000)));
    }

    @Test
    void longPathsAreServedOrRefusedByName() throws Exception {
        String name = "\"".repeat(100_000);
        WireClient client = client();

        assertEquals(201, client.exchange("PUT", "/v2/keys/" + name, "value=1").status());
        assertEquals(200, client.exchange("GET", "http://h/v2/keys/" + name).status());
        assertEquals(200, client.exchange("GET", "/version?" + name).status());
        assertEquals(414, client.exchange("GET", "/v2/keys//" + name).status());
        assertEquals(400, client.exchange("GET", name).status());
    }

    private WireClient watch() throws IOException {
        WireClient watch = client();
        watch.send("GET /v2/keys/w?wait=true HTTP/1.1\r\nHost: h\r\n\r\n");
        assertEquals(200, watch.head().status());
        return watch;
    }

    private int put(String user, String path, String body) throws IOException {
        Map<String, String> headers = Map.of(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString((user + ":pw").getBytes(UTF_8)),
                "Content-Type",
                body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded");
        WireClient client = client();
        client.send(WireClient.request("PUT", path, headers, body.getBytes(UTF_8)));
        return client.answer("PUT").status();
    }

    private WireClient client() throws IOException {
        return client(server.uri("/"));
    }

    private WireClient client(URI port) throws IOException {
        WireClient client = new WireClient(port);
        open.add(client);
        return client;
    }
}
