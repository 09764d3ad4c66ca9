package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.common.admission.Audience;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import io.muster.testing.TestJvm;
import io.muster.testing.WireClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// A member, a proxy, a discovery server and fleetd, each with a heap of 256 MB, and the routes that they have logged.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AdmissionFixture {

    static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String JAVA =
            "-Xmx256m -XX:+ExitOnOutOfMemoryError " + TestJvm.FAST_START + " " + DeclaredRoute.LOGGING;
    private static final String TIMEOUT = "--client-timeout=3000";
    private static final String SECRET = "a-secret-of-the-administrator";
    static final String VALUE = "a-value-for-users-only";
    private static final String BEARER = "Authorization: Bearer " + SECRET + "\r\n";
    static final String ROOT = "Authorization: Basic "
            + Base64.getEncoder().encodeToString(("root:" + SECRET).getBytes(StandardCharsets.UTF_8)) + "\r\n";

    /// @param probe a path that responds with 200 while the port serves
    record Port(int number, String credentials, String probe) {}

    private final int first = Ports.free(6);
    final Port client = new Port(first, ROOT, "/v2/keys/");
    final Port discovery = new Port(first + 4, BEARER, "/health");
    final Map<String, Port> ports = Map.of(
            "client", client,
            "peer", new Port(first + 1, ROOT, "/members"),
            "metrics", new Port(first + 2, "", "/metrics"),
            "proxy", new Port(first + 3, ROOT, "/v2/keys/"),
            "discovery", discovery,
            "grpc", discovery,
            "fleet", new Port(first + 5, BEARER, "/fleet/v1/machines"));

    private final List<ServerProcess> programs = new ArrayList<>();
    private final List<WireClient> sockets = new ArrayList<>();
    List<DeclaredRoute> http = List.of();
    List<DeclaredRoute> grpc = List.of();
    String token = "";

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path activate = Prerequisites.program("systemd-socket-activate", "systemd");
        Path secret = Files.writeString(directory.resolve("secret"), SECRET);
        String cluster = "--initial-cluster=default=" + url(1);
        launch(
                directory,
                program("keyspace-server"),
                "--data-dir=member",
                "--listen-client-urls=" + url(0),
                "--advertise-client-urls=" + url(0),
                "--listen-peer-urls=" + url(1),
                "--initial-advertise-peer-urls=" + url(1),
                "--listen-metrics-urls=" + url(2),
                cluster,
                "--fleet-lock",
                "--enable-pprof",
                TIMEOUT);
        launch(
                directory,
                program("discovery-server"),
                "--addr=127.0.0.1:" + discovery.number(),
                "--data-dir=tokens",
                "--admin-secret-file=" + secret,
                "--rate-limit=0",
                TIMEOUT);
        Eventually.await(
                "the member", LIMIT, () -> new V2Client(url(0)).set("/x", VALUE).ok());
        administer("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"" + SECRET + "\"}");
        administer("PUT", "/v2/auth/enable", "");
        administer("DELETE", "/v2/auth/roles/guest", "");
        launch(
                directory,
                program("keyspace-server"),
                "--proxy=on",
                "--data-dir=proxy",
                "--listen-client-urls=" + url(3),
                cluster,
                TIMEOUT);
        launch(
                directory,
                activate.toString(),
                "--listen=127.0.0.1:" + (first + 5),
                "--setenv=MUSTER_JAVA_OPTS",
                "--setenv=FLEET_ETCD_SERVERS=" + url(0),
                "--setenv=FLEET_ETCD_USERNAME=root",
                "--setenv=FLEET_ETCD_PASSWORD=" + SECRET,
                "--setenv=FLEET_ETCD_REQUEST_TIMEOUT=30",
                "--setenv=FLEET_UNITS_DIRECTORY=" + directory.resolve("units") + "/",
                "--setenv=FLEET_API_TOKEN_FILE=" + secret,
                "--setenv=FLEET_API_CLIENT_TIMEOUT=3",
                program("fleetd"));
        stillServes();
        token = new V2Client(url(4)).get("/new").body().replaceAll(".*/", "");
        // gRPC starts with its first client.
        for (Port port : List.of(discovery, client, new Port(first + 3, "", ""))) {
            Eventually.await("the status UNIMPLEMENTED", LIMIT, () -> GrpcFrames.end(
                            open(port, GrpcFrames.call("/no.Service/Method", 0, "")))
                    .contains("grpc-status\2" + 12));
        }
        List<DeclaredRoute> all = programs.stream()
                .flatMap(program -> DeclaredRoute.in(program.output()).stream())
                .toList();
        assertEquals(ports.keySet(), all.stream().map(DeclaredRoute::port).collect(Collectors.toSet()));
        http = all.stream().filter(each -> !each.port().equals("grpc")).toList();
        // The proxy declares the member's methods again.
        grpc = all.stream()
                .filter(each -> each.port().equals("grpc"))
                .distinct()
                .toList();
    }

    @AfterEach
    void stillServes() throws IOException {
        for (WireClient socket : sockets) {
            socket.close();
        }
        sockets.clear();
        ports.forEach((name, port) -> Eventually.await("the " + name + " port", LIMIT, () -> {
            programs.forEach(ServerProcess::requireAlive);
            return status(exchangeOnce(port, head("GET", port.probe(), port.credentials(), 0))) == 200;
        }));
    }

    @AfterAll
    void stop() {
        programs.forEach(ServerProcess::kill);
    }

    void administer(String method, String path, String body) {
        String response = send(client, method, path, ROOT, body);
        assertEquals(2, status(response) / 100, response);
    }

    static String send(Port port, String method, String path, String headers, String body) {
        return exchange(port, head(method, path, headers, body.length()) + body);
    }

    // On a busy host, this client may itself miss the short timeout.
    static String exchange(Port port, String request) {
        return Eventually.await("a response", LIMIT, () -> exchangeOnce(port, request), _ -> true);
    }

    private static String exchangeOnce(Port port, String request) throws IOException {
        try (WireClient connection = connect(port, request)) {
            byte[] response = connection.input().readAllBytes();
            if (response.length == 0) {
                throw new EOFException("no response");
            }
            return new String(response, StandardCharsets.ISO_8859_1);
        }
    }

    /// The head of a request, whose length may be false.
    static String head(String method, String path, String headers, long length) {
        return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers
                + "Content-Length: " + length + "\r\n\r\n";
    }

    static int status(String response) {
        return Integer.parseInt(response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
    }

    /// Connects with a small receive buffer, and sends the text.
    static WireClient connect(Port port, String text) throws IOException {
        WireClient connection = new WireClient(
                URI.create("http://127.0.0.1:" + port.number()),
                Duration.ofMinutes(1),
                socket -> socket.setReceiveBufferSize(16 << 10));
        var _ = connection.trySend(text);
        return connection;
    }

    WireClient open(Port port, String text) throws IOException {
        sockets.add(connect(port, text));
        return sockets.getLast();
    }

    Port port(DeclaredRoute route) {
        return route.route().audience() == Audience.V3_USERS ? client : Objects.requireNonNull(ports.get(route.port()));
    }

    String url(int offset) {
        return "http://127.0.0.1:" + (first + offset);
    }

    private static String program(String name) {
        return Image.current().program(name).toString();
    }

    private void launch(Path directory, String... command) {
        programs.add(ServerProcess.start(
                "program" + programs.size(), directory, Map.of("MUSTER_JAVA_OPTS", JAVA), List.of(command)));
    }
}
