package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.admission.Audience;
import io.muster.admission.Body;
import io.muster.admission.Nesting;
import io.muster.bench.Image;
import io.muster.bench.ServerProcess;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Sends bad requests to every route that the running programs have registered, each program with a heap of 256 MB.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdmissionIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String JAVA =
            "-Xmx256m -XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1 " + DeclaredRoute.LOGGING;
    private static final String TIMEOUT = "--client-timeout=3000";
    private static final String SECRET = "a-secret-of-the-administrator";
    private static final String UNKNOWN_TOKEN = "0".repeat(32);
    private static final String PAGE = "Accept: text/html\r\n";
    private static final String FORM = "Content-Type: application/x-www-form-urlencoded\r\n";
    private static final String BEARER = "Authorization: Bearer " + SECRET + "\r\n";
    private static final String ROOT = "Authorization: Basic "
            + Base64.getEncoder().encodeToString(("root:" + SECRET).getBytes(StandardCharsets.UTF_8)) + "\r\n";

    /// @param probe a path that responds with 200 while the port serves
    private record Port(int number, String credentials, String probe) {}

    private final int first = Ports.free(6);
    private final Port client = new Port(first, ROOT, "/v2/keys/");
    private final Port discovery = new Port(first + 4, BEARER, "/health");
    private final Map<String, Port> ports = Map.of(
            "client", client,
            "peer", new Port(first + 1, ROOT, "/members"),
            "metrics", new Port(first + 2, "", "/metrics"),
            "proxy", new Port(first + 3, ROOT, "/v2/keys/"),
            "discovery", discovery,
            "grpc", discovery,
            "fleet", new Port(first + 5, BEARER, "/fleet/v1/machines"));

    private final List<ServerProcess> programs = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private List<DeclaredRoute> http = List.of();
    private List<DeclaredRoute> grpc = List.of();
    private String token = "";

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
        Eventually.await("the member", LIMIT, () -> new V2Client(url(0))
                .set("/first", "1")
                .ok());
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
        Eventually.await("the status UNIMPLEMENTED", LIMIT, () -> RawHttp.grpcEnd(
                        open(discovery, RawHttp.grpcCall("/no.Service/Method", 0, "")))
                .contains("grpc-status\2" + 12));
        List<DeclaredRoute> all = programs.stream()
                .flatMap(program -> DeclaredRoute.in(program.output()).stream())
                .toList();
        assertEquals(ports.keySet(), all.stream().map(DeclaredRoute::port).collect(Collectors.toSet()));
        http = all.stream().filter(each -> !each.port().equals("grpc")).toList();
        grpc = all.stream().filter(each -> each.port().equals("grpc")).toList();
    }

    @AfterEach
    void stillServes() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
        ports.forEach((name, port) -> Eventually.await("the " + name + " port", LIMIT, () -> {
            programs.forEach(ServerProcess::requireAlive);
            return RawHttp.status(
                            RawHttp.exchange(port.number(), RawHttp.head("GET", port.probe(), port.credentials(), 0)))
                    == 200;
        }));
    }

    @AfterAll
    void stop() {
        programs.forEach(ServerProcess::kill);
    }

    @Test
    void withoutCredentialsOnlyOpenRoutesServe() {
        String body = "{\"client_params\":{\"id\":\"a\",\"group\":\"default\"}}";
        for (DeclaredRoute each : http) {
            List<String> responses = Stream.of("", PAGE)
                    .map(accept -> send(
                            port(each),
                            each.method(),
                            each.path(UNKNOWN_TOKEN),
                            accept + "fleet-lock-protocol: true\r\n",
                            body))
                    .toList();
            List<Integer> statuses = responses.stream().map(RawHttp::status).toList();
            assertFalse(responses.toString().contains(token), each + " reveals a token");
            if (Set.of(Audience.KEY_USERS, Audience.UPSTREAM_USERS, Audience.ADMIN)
                    .contains(each.route().audience())) {
                assertTrue(statuses.contains(401) || statuses.contains(403), each + ": " + responses);
                assertTrue(statuses.stream().allMatch(status -> status >= 400), each + ": " + responses);
            }
        }
    }

    @Test
    void oversizedRequestsAreRejected() throws IOException {
        for (DeclaredRoute each : http) {
            Port port = port(each);
            // Another route of the port may come first for this path.
            long tooLarge = 1L
                    + http.stream()
                            .filter(other -> other.port().equals(each.port())
                                    && other.route().matches(each.method(), each.path(token)))
                            .mapToInt(other -> other.route().body().maxBytes())
                            .max()
                            .orElseThrow();
            expect(
                    413,
                    each,
                    exchange(port, RawHttp.head(each.method(), each.path(token), PAGE + port.credentials(), tooLarge)));
        }
        for (Port port : Set.copyOf(ports.values())) {
            String head = RawHttp.head("GET", port.probe(), "X-Large: " + "x".repeat(1 << 20) + "\r\n", 0);
            try (Socket socket = RawHttp.open(port.number(), head)) {
                assertEquals(
                        "HTTP/1.1 431", new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8));
            } catch (SocketException e) {
                // The server may disconnect before it has received everything.
                assertTrue(String.valueOf(e.getMessage()).contains("reset"), e::toString);
            }
        }
        for (DeclaredRoute each : grpc) {
            callFails(each, each.route().body().maxBytes() + 1, "");
        }
    }

    @Test
    void deeplyNestedRequestsAreRejected() throws IOException {
        for (DeclaredRoute each : http) {
            Port port = port(each);
            String headers = PAGE + port.credentials();
            // This member permits no changes through its peer port.
            boolean closed = each.port().equals("peer") && each.route().audience() == Audience.ADMIN;
            String deepPath = send(
                    port,
                    each.method(),
                    each.path(token)
                            + "/a".repeat(3_000).substring(each.path(token).endsWith("/") ? 1 : 0),
                    headers,
                    "");
            if (!closed) {
                expect(400, each, deepPath);
                assertTrue(each.method().equals("HEAD") || deepPath.contains("levels"), each + ": " + deepPath);
            } else {
                assertEquals(4, RawHttp.status(deepPath) / 100, each + ": " + deepPath);
            }
            if (each.route().body().format() == Body.Format.JSON) {
                String deepJson = send(port, each.method(), each.path(token), headers, "[".repeat(50_000));
                expect(closed ? 403 : 400, each, deepJson);
                assertTrue(closed || deepJson.contains(Nesting.DEEP_JSON), each + ": " + deepJson);
            }
        }
        for (DeclaredRoute each : grpc) {
            // In protobuf, each of these bytes opens a group.
            callFails(each, 10_000, "{".repeat(10_000));
        }
    }

    /// Each client keeps sending, so an idle timeout would never end it.
    @Test
    void slowRequestsAreDisconnected() throws IOException {
        Map<Socket, String> slow = new HashMap<>();
        for (DeclaredRoute each : http) {
            Port port = port(each);
            slow.put(
                    open(port, RawHttp.head(each.method(), each.path(token), PAGE + port.credentials(), 50_000)),
                    each.toString());
        }
        for (Port port : Set.copyOf(ports.values())) {
            slow.put(open(port, "GET / HTTP/1.1\r\nX-Slow: "), "a head at " + port.number());
        }
        List<Socket> calls = new ArrayList<>();
        for (DeclaredRoute each : grpc) {
            calls.add(open(discovery, RawHttp.grpcCall(each.route().path(), 50_000, "")));
        }
        Eventually.polling("slow clients to be disconnected", Duration.ofMillis(250))
                .atMost(LIMIT)
                .untilAsserted(() -> {
                    slow.keySet().removeIf(socket -> !RawHttp.trySend(socket, "x"));
                    calls.forEach(call -> RawHttp.trySend(call, RawHttp.grpcData("x")));
                    assertEquals(List.of(), List.copyOf(slow.values()));
                });
        for (Socket call : calls) {
            assertFalse(RawHttp.grpcEnd(call).contains("grpc-status\1" + 0));
        }
    }

    /// Each of the value's characters takes six bytes in JSON.
    @Test
    void largeResponsesFitIntoTheHeap() throws IOException {
        int chars = 7_000_000;
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            written.add(send(client, "PUT", "/v2/keys/large/a", ROOT + FORM, "value=" + "<".repeat(chars))
                    .substring(0, 500));
        }
        String watch = "/v2/keys/large/a?wait=true&waitIndex="
                + written.getLast().replaceAll("(?s).*X-Etcd-Index: (\\d+).*", "$1");
        for (String path : List.of(watch, "/v2/keys/?recursive=true", "/v2/snapshot")) {
            for (int i = 0; i < 10; i++) {
                assertTrue(open(client, RawHttp.head("GET", path, ROOT, 0))
                                .getInputStream()
                                .read()
                        >= 0);
            }
        }
        Eventually.await("the event with both values", LIMIT, () -> {
            try (Socket reader = RawHttp.open(client.number(), RawHttp.head("GET", watch, ROOT, 0))) {
                return reader.getInputStream().transferTo(OutputStream.nullOutputStream()) > 2L * 6 * chars;
            }
        });
        administer("DELETE", "/v2/keys/large?recursive=true", "");
    }

    /// A listing holds the key of each level that it has entered, 8 MB at the deepest one.
    @Test
    void deepListingsFitIntoTheHeap() throws IOException {
        administer("PUT", "/v2/keys/deep" + "/sixteen-letters".repeat(999) + "?value=1", "");
        String listing = RawHttp.head("GET", "/v2/keys/deep?recursive=true", ROOT, 0);
        double before = refused("response-bytes|client-timeout");
        for (int i = 0; i < 60; i++) {
            open(client, listing);
        }
        Eventually.await("a reader to be disconnected", LIMIT, () -> refused("response-bytes|client-timeout") > before);
        administer("DELETE", "/v2/keys/deep?recursive=true", "");
    }

    @Test
    void largeHeadsFitIntoTheHeap() throws IOException {
        String unfinished = "GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(100_000);
        for (int i = 0; i < 50; i++) {
            open(client, unfinished);
        }
        Eventually.await("rejected heads", LIMIT, () -> refused("total-header-bytes") > 0);
    }

    private double refused(String limits) {
        return Pattern.compile("muster_limit_refused_total\\{limit=\"(?:" + limits + ")\"} (\\S+)")
                .matcher(send(client, "GET", "/metrics", "", ""))
                .results()
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .sum();
    }

    private void callFails(DeclaredRoute route, int length, String message) throws IOException {
        String trailers =
                RawHttp.grpcEnd(open(discovery, RawHttp.grpcCall(route.route().path(), length, message)));
        assertFalse(trailers.contains("grpc-status\1" + 0), route + ": " + trailers);
    }

    private static void expect(int status, DeclaredRoute route, String response) {
        assertEquals(status, RawHttp.status(response), route + ": " + response);
    }

    private void administer(String method, String path, String body) {
        String response = send(client, method, path, ROOT, body);
        assertEquals(2, RawHttp.status(response) / 100, response);
    }

    private static String send(Port port, String method, String path, String headers, String body) {
        return exchange(port, RawHttp.head(method, path, headers, body.length()) + body);
    }

    // On a busy host, this client may itself miss the short timeout.
    private static String exchange(Port port, String request) {
        return Eventually.await("a response", LIMIT, () -> RawHttp.exchange(port.number(), request), _ -> true);
    }

    private Socket open(Port port, String text) throws IOException {
        sockets.add(RawHttp.open(port.number(), text));
        return sockets.getLast();
    }

    private Port port(DeclaredRoute route) {
        return Objects.requireNonNull(ports.get(route.port()));
    }

    private String url(int offset) {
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
