package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The timeout for slow clients spares a complete request that waits for its response, however its body is framed.
@Tag("load")
class QuietWatchIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final List<String> COMPLETE = List.of(
            "\r\n",
            "Content-Length: 0\r\n\r\n",
            "Content-Length: 3\r\n\r\na=b",
            "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
            "Transfer-Encoding: chunked\r\n\r\n3\r\na=b\r\n0\r\n\r\n");
    private static final List<String> INCOMPLETE =
            List.of("Content-Length: 9\r\n\r\na=b", "Transfer-Encoding: chunked\r\n\r\n3\r\na=b\r\n");

    private final List<AutoCloseable> open = new ArrayList<>();
    private final Map<String, Socket> watches = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void memberAndProxyKeepQuietWatches() throws IOException {
        int member = Ports.free(3);
        int proxy = member + 1;
        String peer = url(member + 2);
        start(
                member,
                "etcd",
                "--name=a",
                "--initial-cluster=a=" + peer,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--listen-client-urls=" + url(member),
                "--advertise-client-urls=" + url(member));
        start(proxy, "etcd", "--proxy=on", "--initial-cluster=a=" + peer, "--listen-client-urls=" + url(proxy));
        for (int port : List.of(member, proxy)) {
            watch(port, "/v2/keys/quiet?wait=true", "");
            watch(port, "/v2/keys/quiet?wait=true&stream=true", "");
        }
        outlastTimeout(proxy, "/v2/keys/slow");

        assertTrue(new V2Client(url(member)).set("/quiet", "latecomer").ok());
        assertAllReceive("latecomer");
    }

    @Test
    void discoveryServerKeepsQuietWatchesAndLivePages() throws IOException {
        int port = Ports.free(1);
        start(port, "discovery-server", "--addr=127.0.0.1:" + port);
        var client = new V2Client(url(port));
        String token = URI.create(client.get("/new?size=3").body().strip()).getPath();
        watch(port, token + "?wait=true&recursive=true", "");
        watch(port, token, "Accept: text/event-stream\r\n");
        outlastTimeout(port, token);

        assertTrue(client.put(token + "/a1?prevExist=false", "latecomer=http://127.0.0.1:2380")
                .ok());
        assertAllReceive("latecomer");
    }

    private void start(int port, String program, String... flags) {
        List<String> line =
                new ArrayList<>(List.of(Image.current().program(program).toString(), "--client-timeout=1000"));
        line.addAll(List.of(flags));
        open.add(ServerProcess.start(program + port, directory, Map.of(), line));
        Eventually.await(
                program, LIMIT, () -> new V2Client(url(port)).get("/health").ok());
    }

    private void watch(int port, String target, String headers) throws IOException {
        for (String body : COMPLETE) {
            String name = url(port) + target + " " + body;
            Socket socket = send(port, target, headers + body);
            assertReceives("200 OK", socket, name);
            watches.put(name, socket);
        }
    }

    // Once later, stalled requests have been disconnected, the check has examined the watches too.
    private void outlastTimeout(int port, String target) throws IOException {
        for (String body : INCOMPLETE) {
            assertEquals(-1, send(port, target, body).getInputStream().read(), body);
        }
    }

    private Socket send(int port, String target, String rest) throws IOException {
        byte[] request = ("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n" + rest).getBytes(StandardCharsets.UTF_8);
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        open.add(socket);
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.getOutputStream().write(request);
        return socket;
    }

    private void assertAllReceive(String text) throws IOException {
        for (Map.Entry<String, Socket> watch : watches.entrySet()) {
            assertReceives(text, watch.getValue(), watch.getKey());
        }
    }

    private static void assertReceives(String text, Socket socket, String name) throws IOException {
        var received = new StringBuilder();
        while (received.indexOf(text) < 0) {
            int next = socket.getInputStream().read();
            assertNotEquals(-1, next, () -> name + " was closed after: " + received);
            received.append((char) next);
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
