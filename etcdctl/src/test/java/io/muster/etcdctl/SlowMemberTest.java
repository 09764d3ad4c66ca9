package io.muster.etcdctl;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A member that needs longer for a password hash than v2's default timeout.
class SlowMemberTest {
    private static final Duration HASH_TIME = Duration.ofMillis(1200);

    @Test
    void aLineOfBothApisWaitsAsLongAsV3() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext(
                "/v2/members",
                exchange -> respond(exchange, 200, "{\"members\":[{\"id\":\"1\",\"clientURLs\":[\"" + url + "\"]}]}"));
        server.createContext("/v2/auth/users/ann", SlowMemberTest::user);
        server.start();
        try {
            Map<String, String> env = Map.of("ETCDCTL_ENDPOINTS", url);
            // The member list still has only one second, which a cold server on a busy machine can exceed.
            Eventually.await(
                    "the user",
                    Duration.ofMinutes(1),
                    () -> CommandLine.run(env, "", List.of("user", "add", "ann:pw")),
                    new CommandLine(0, "User ann created\n", "")::equals);
        } finally {
            server.stop(0);
        }
    }

    private static void user(HttpExchange exchange) throws IOException {
        boolean adds = exchange.getRequestMethod().equals("PUT");
        try {
            Thread.sleep(adds ? HASH_TIME : Duration.ZERO);
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        respond(exchange, adds ? 201 : 404, "{}");
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, json.length());
            exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
        }
    }
}
