package io.muster.discovery.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.sun.net.httpserver.HttpServer;
import io.muster.http.client.ProxyRules;
import io.muster.http.client.WebClient;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.EventJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Failover over the Jetty transport. The path of an endpoint says how it responds.
class EtcdKeyspaceTest {
    private static final Command.Set WRITE = new Command.Set(Key.of("/a"), false, "1", null, false);
    private static final Failure ELECTION = new Failure(ErrorCode.RAFT_INTERNAL, "no leader", 7);
    private static final byte[] EVENT = """
            {"action":"set","node":{"key":"/a","value":"1","modifiedIndex":2,"createdIndex":2}}
            """.getBytes(StandardCharsets.UTF_8);

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final WebClient http = new WebClient(ProxyRules.NONE, Duration.ofSeconds(10));
    private final List<String> received = new CopyOnWriteArrayList<>();

    EtcdKeyspaceTest() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                String member = exchange.getRequestURI().getPath().split("/", -1)[1];
                received.add(member);
                if (!member.equals("broken")) {
                    boolean healthy = member.equals("healthy");
                    exchange.sendResponseHeaders(healthy ? 200 : 500, 0);
                    exchange.getResponseBody().write(healthy ? EVENT : EventJson.write(ELECTION));
                }
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        http.close();
        server.stop(0);
    }

    @Test
    void readFailsOver() {
        Read read = new Read(Key.of("/a"), false, false, Read.Consistency.LOCAL);
        var etcd = new EtcdKeyspace(List.of(url("broken"), url("leaderless"), url("healthy")), http);
        assertInstanceOf(Event.class, etcd.get(read).join());
    }

    @Test
    void unsentWriteFailsOver() throws IOException {
        // A port that is bound but not listening refuses connections.
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            URI refusing = URI.create("http://127.0.0.1:" + bound.getLocalPort());
            var etcd = new EtcdKeyspace(List.of(refusing, url("healthy")), http);
            assertInstanceOf(Event.class, etcd.submit(WRITE).join());
        }
    }

    @Test
    void sentWriteIsNotRepeated() {
        var etcd = new EtcdKeyspace(List.of(url("broken"), url("leaderless"), url("healthy")), http);
        Failure lost = assertInstanceOf(Failure.class, etcd.submit(WRITE).join());
        assertEquals(ErrorCode.RAFT_INTERNAL, lost.code());
        assertEquals(ELECTION, etcd.submit(WRITE).join());
        assertEquals(List.of("broken", "leaderless"), received);
    }

    private URI url(String member) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/" + member);
    }
}
