package io.muster.fleetd.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleetd.Clients;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// fleetd's failover. The path of an endpoint is the status of its responses, except for watches.
class KeyspaceClientTest {
    private static final Command.Set WRITE = new Command.Set(Key.of("/a"), false, "1", null, false);
    private static final byte[] EVENT = """
            {"action":"set","node":{"key":"/a","value":"1","modifiedIndex":2,"createdIndex":2}}
            """.getBytes(StandardCharsets.UTF_8);

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    KeyspaceClientTest() throws IOException {
        server.createContext("/", exchange -> {
            String target = exchange.getRequestURI().toString();
            boolean watch = target.contains("wait=true");
            exchange.sendResponseHeaders(watch ? 200 : Integer.parseInt(target.substring(1, 4)), 0);
            exchange.getResponseBody().write(EVENT);
            exchange.getResponseBody().flush();
            if (!watch) {
                exchange.close();
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void writeFailsOverAndEndsWatchesAtTheFailedMember() {
        try (KeyspaceClient client = client(500, 200)) {
            Changes before = client.watch(Key.ROOT);
            assertInstanceOf(Event.class, client.submit(WRITE));
            assertTrue(before.isClosed());
            Changes after = client.watch(Key.ROOT);
            assertInstanceOf(Event.class, client.submit(WRITE));
            assertFalse(after.isClosed());
        }
    }

    @Test
    void watchesStayOpenWhenAllMembersFail() {
        try (KeyspaceClient client = client(500, 503)) {
            Changes changes = client.watch(Key.ROOT);
            KeyspaceUnavailable failure = assertThrows(KeyspaceUnavailable.class, () -> client.submit(WRITE));
            assertEquals(
                    "no answer from the keyspace, last tried " + member(503) + " answered 503", failure.getMessage());
            assertFalse(changes.isClosed());
        }
    }

    private KeyspaceClient client(int... statuses) {
        return new KeyspaceClient(
                Arrays.stream(statuses).mapToObj(this::member).toList(),
                Duration.ofSeconds(20),
                Optional.empty(),
                Clients.connections());
    }

    private URI member(int status) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/" + status);
    }
}
