package io.muster.fleetctl;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.fleet.store.SharedKeyspace;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.store.LocalKeyspace;
import io.muster.keyspace.wire.EventJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;

/// The keyspace of a cluster, in this process and behind the v2 API.
final class TestKeyspace implements SharedKeyspace, AutoCloseable {
    private final LocalKeyspace keys = new LocalKeyspace(InstantSource.system());
    private final HttpServer server;
    /// What happens after each look at the states of units.
    volatile Runnable afterLook = () -> {};

    TestKeyspace() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        // two clients may come at once
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/v2/keys/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    @Override
    public synchronized Outcome submit(KeyCommand command) {
        return keys.submit(command).join();
    }

    @Override
    public Optional<Node> read(Key key) {
        return get(key) instanceof Event event ? Optional.of(event.node()) : Optional.empty();
    }

    private Outcome get(Key key) {
        Outcome outcome;
        synchronized (this) {
            outcome =
                    keys.get(new Read(key, true, true, Read.Consistency.LOCAL)).join();
        }
        if (key.path().contains("/states")) {
            afterLook.run();
        }
        return outcome;
    }

    private void handle(HttpExchange exchange) throws IOException {
        Key key = Key.of(exchange.getRequestURI().getPath().substring("/v2/keys".length()));
        String old = fields(exchange.getRequestURI().getRawQuery()).getOrDefault("prevValue", "");
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String value = fields(body).getOrDefault("value", "");
        Outcome outcome =
                switch (exchange.getRequestMethod()) {
                    case "GET" -> get(key);
                    case "PUT" ->
                        submit(
                                old.isEmpty()
                                        ? new Command.Set(key, false, value, null, false)
                                        : new Command.CompareAndSwap(key, value, null, new Condition(old, 0), false));
                    default -> submit(new Command.Delete(key, true, true));
                };
        byte[] answer = EventJson.write(outcome);
        exchange.sendResponseHeaders(
                outcome instanceof Failure failure ? failure.code().status() : 200, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    private static Map<String, String> fields(String encoded) {
        Map<String, String> fields = new HashMap<>();
        for (String pair : encoded == null ? new String[0] : encoded.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            fields.put(parts[0], parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return fields;
    }
}
