package io.muster.discovery;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.muster.member.cluster.InitialCluster;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/// A discovery service that shows each node its own list under one URL, by acting as the node's HTTP proxy. Until that
/// node has registered, it shows an empty token of size 3.
final class LyingService implements AutoCloseable {
    final String url = "http://127.0.0.1:" + Ports.free() + "/token";
    final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();

    /// The flags of a node that gets these registrations.
    List<String> showing(String... registrations) throws IOException {
        var registered = new AtomicBoolean();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        servers.add(server);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestURI() + " "
                        + exchange.getRequestHeaders().entrySet()
                        + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                registered.compareAndSet(false, exchange.getRequestMethod().equals("PUT"));
                var node =
                        node(exchange.getRequestURI().getPath(), registered.get() ? List.of(registrations) : List.of());
                exchange.sendResponseHeaders(200, 0);
                new ObjectMapper().writeValue(exchange.getResponseBody(), Map.of("action", "get", "node", node));
            }
        });
        server.start();
        return List.of(
                "--discovery=" + url,
                "--discovery-proxy=127.0.0.1:" + server.getAddress().getPort());
    }

    private Map<String, Object> node(String path, List<String> shown) {
        return switch (path) {
            case "/token" ->
                Map.of(
                        "key",
                        path,
                        "dir",
                        true,
                        "nodes",
                        shown.stream()
                                .map(text -> value(
                                        path + "/"
                                                + InitialCluster.parse(text, url)
                                                        .members()
                                                        .getFirst()
                                                        .hexId(),
                                        text))
                                .toList());
            case "/token/_config/size" -> value(path, String.valueOf(shown.isEmpty() ? 3 : shown.size()));
            default -> value(path, "reset");
        };
    }

    private static Map<String, Object> value(String key, String value) {
        return Map.of("key", key, "value", value, "createdIndex", 1, "modifiedIndex", 1);
    }

    @Override
    public void close() {
        servers.forEach(server -> server.stop(0));
    }
}
