package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.V2Client;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Nesting;
import io.muster.testing.Eventually;
import io.muster.testing.WireClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends bad requests to every route that the running programs have registered.
@Tag("ci")
class AdmissionIT extends AdmissionFixture {

    private static final int INVALID_ARGUMENT = 3;
    private static final int RESOURCE_EXHAUSTED = 8;
    private static final String UNKNOWN_TOKEN = "0".repeat(32);
    private static final String PAGE = "Accept: text/html\r\n";
    private static final String FORM = "Content-Type: application/x-www-form-urlencoded\r\n";

    @Test
    void withoutCredentialsOnlyOpenRoutesServe() {
        String body = "{\"client_params\":{\"id\":\"a\",\"group\":\"default\"}}";
        for (DeclaredRoute each : http) {
            // Whatever audience the route declares.
            for (String accept : List.of("", PAGE)) {
                String read = send(port(each), "GET", each.path(UNKNOWN_TOKEN), accept, "");
                assertFalse(read.contains(VALUE) || read.contains(token), each + ": " + read);
            }
            List<String> responses = Stream.of("", PAGE)
                    .map(accept -> send(
                            port(each),
                            each.method(),
                            each.path(UNKNOWN_TOKEN),
                            accept + "fleet-lock-protocol: true\r\n",
                            body))
                    .toList();
            List<Integer> statuses =
                    responses.stream().map(AdmissionFixture::status).toList();
            assertFalse(responses.toString().contains(token), each + " reveals a token");
            if (Set.of(Audience.KEY_USERS, Audience.UPSTREAM_USERS, Audience.ADMIN)
                    .contains(each.route().audience())) {
                assertTrue(statuses.contains(401) || statuses.contains(403), each + ": " + responses);
                assertTrue(statuses.stream().allMatch(status -> status >= 400), each + ": " + responses);
            }
        }
        assertTrue(send(client, "GET", "/v2/keys/x", ROOT, "").contains(VALUE));
    }

    /// The test above believes the declared audience, so a route that takes input from anyone must be listed here.
    @Test
    void fewRoutesTakeInputFromAnyone() {
        assertEquals(
                // Whoever reaches the peer port can also open a link as a member; peer certificates protect both.
                Set.of(
                        "client /log-in",
                        "client /clients/log-in",
                        "discovery /new",
                        "discovery /new/{id}",
                        "peer /muster/side",
                        "peer /muster/addresses",
                        "grpc /etcdserverpb.Auth/Authenticate"),
                Stream.concat(http.stream(), grpc.stream())
                        .filter(each -> Set.of(Audience.ANYONE, Audience.ANYONE_IDENTIFIED)
                                .contains(each.route().audience()))
                        .filter(each -> each.route().body().format() != Body.Format.IGNORED)
                        .map(each -> each.port() + " " + each.route().path())
                        .collect(Collectors.toSet()));
    }

    @Test
    void callsWithoutATokenAreRejected() throws IOException {
        // The first two fields: the range of all tokens, a key and its value, or a name and its password.
        String fields = "\12\20/_etcd/registry/\22\20/_etcd/registry0";
        for (DeclaredRoute each : grpc) {
            if (each.route().audience() == Audience.V3_USERS) {
                continue;
            }
            boolean watch = each.route().path().endsWith("/Watch");
            String message = watch ? "\12" + (char) fields.length() + fields : fields;
            String response = GrpcFrames.end(open(
                    discovery, GrpcFrames.call(each.route().path(), message.length(), message) + GrpcFrames.last()));

            assertTrue(
                    response.matches(watch ? "(?s).*tokens cannot be listed.*" : "(?s).*grpc-status\1[379].*"),
                    each + ": " + response);
        }
    }

    /// The member has v2 auth enabled, so v3 needs v2's root.
    @Test
    void v3WithoutCredentialsServesOnlyDescriptions() throws IOException {
        Set<String> served = new TreeSet<>();
        for (DeclaredRoute each : grpc) {
            String path = each.route().path();
            if (each.route().audience() == Audience.V3_USERS) {
                // A watch of the key "x". Other methods get an empty message.
                String message = path.equals("/etcdserverpb.Watch/Watch") ? "\12\3\12\1x" : "";
                String response = GrpcFrames.end(
                        open(client, GrpcFrames.call(path, message.length(), message) + GrpcFrames.last()));
                if (!response.matches("(?s).*(user name is empty|authentication|permission denied).*")) {
                    served.add(path);
                }
            }
        }
        assertEquals(
                Set.of(
                        "/etcdserverpb.Cluster/MemberList",
                        "/grpc.health.v1.Health/Check",
                        "/grpc.health.v1.Health/Watch",
                        "/muster.Proxy/CheckClient"),
                served);
        for (DeclaredRoute each : http) {
            if (each.isV3Page()) {
                String fields = "key=x&action=save&value=x";
                String response = send(client, each.method(), each.path(token) + "?" + fields, PAGE + FORM, fields);
                expect(403, each, response);
                assertTrue(response.contains("<h1>Log in</h1>"), each + ": " + response);
            } else if (each.route().audience() == Audience.V3_USERS
                    && !each.route().path().equals("/")) {
                // While the v2 API is open, its console serves "/".
                String response = send(client, "POST", each.path(token), "", "{\"key\":\"eA==\"}");
                assertTrue(response.contains("user name is empty"), each + ": " + response);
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
                    exchange(port, head(each.method(), each.path(token), PAGE + port.credentials(), tooLarge)));
        }
        for (Port port : Set.copyOf(ports.values())) {
            String head = head("GET", port.probe(), "X-Large: " + "x".repeat(1 << 20) + "\r\n", 0);
            try (WireClient socket = connect(port, head)) {
                assertEquals("HTTP/1.1 431", new String(socket.input().readNBytes(12), StandardCharsets.UTF_8));
            } catch (SocketException e) {
                // The server may disconnect before it has received everything.
                assertTrue(String.valueOf(e.getMessage()).contains("reset"), e::toString);
            }
        }
        for (DeclaredRoute each : grpc) {
            callFails(RESOURCE_EXHAUSTED, each, each.route().body().maxBytes() + 1, "");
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
                assertEquals(4, status(deepPath) / 100, each + ": " + deepPath);
            }
            if (each.route().body().format() == Body.Format.JSON) {
                String deepJson = send(port, each.method(), each.path(token), headers, "[".repeat(50_000));
                expect(closed ? 403 : 400, each, deepJson);
                assertTrue(closed || deepJson.contains(Nesting.DEEP_JSON), each + ": " + deepJson);
            }
        }
        for (DeclaredRoute each : grpc) {
            // In protobuf, each of these bytes opens a group.
            callFails(INVALID_ARGUMENT, each, 10_000, "{".repeat(10_000));
        }
    }

    /// Each client keeps sending, so an idle timeout would never end it.
    @Test
    void slowRequestsAreDisconnected() throws IOException {
        Map<WireClient, String> slow = new HashMap<>();
        for (DeclaredRoute each : http) {
            Port port = port(each);
            slow.put(
                    open(port, head(each.method(), each.path(token), PAGE + port.credentials(), 50_000)),
                    each.toString());
        }
        for (Port port : Set.copyOf(ports.values())) {
            slow.put(open(port, "GET / HTTP/1.1\r\nX-Slow: "), "a head at " + port.number());
        }
        List<WireClient> calls = new ArrayList<>();
        for (DeclaredRoute each : grpc) {
            calls.add(open(port(each), GrpcFrames.call(each.route().path(), 50_000, "")));
        }
        Eventually.polling("slow clients to be disconnected", Duration.ofMillis(250))
                .atMost(LIMIT)
                .untilAsserted(() -> {
                    slow.keySet().removeIf(socket -> !socket.trySend("x"));
                    calls.forEach(call -> call.trySend(GrpcFrames.data("x")));
                    assertEquals(List.of(), List.copyOf(slow.values()));
                });
        for (WireClient call : calls) {
            assertFalse(GrpcFrames.end(call).contains("grpc-status\1" + 0));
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
                assertTrue(open(client, head("GET", path, ROOT, 0)).input().read() >= 0);
            }
        }
        Eventually.await("the event with both values", LIMIT, () -> {
            try (WireClient reader = connect(client, head("GET", watch, ROOT, 0))) {
                return reader.input().transferTo(OutputStream.nullOutputStream()) > 2L * 6 * chars;
            }
        });
        administer("DELETE", "/v2/keys/large?recursive=true", "");
    }

    /// A listing holds the key of each level that it has entered, 8 MB at the deepest one.
    @Test
    void deepListingsFitIntoTheHeap() throws IOException {
        administer("PUT", "/v2/keys/deep" + "/sixteen-letters".repeat(999) + "?value=1", "");
        String listing = head("GET", "/v2/keys/deep?recursive=true", ROOT, 0);
        double before = refused("response-bytes|client-timeout");
        for (int i = 0; i < 60; i++) {
            open(client, listing);
        }
        Eventually.await("a reader to be disconnected", LIMIT, () -> refused("response-bytes|client-timeout") > before);
        administer("DELETE", "/v2/keys/deep?recursive=true", "");
    }

    /// The status of this token has 20 MB.
    @Test
    void largeStatusesFitIntoTheHeap() throws IOException {
        String path = new V2Client(url(4)).get("/new?size=100").body().replaceAll(".*/", "/");
        String report = "<".repeat(16 << 10);
        for (int i = 0; i < 200; i++) {
            send(discovery, "PUT", path + "/m" + i, FORM, "value=m" + i + "=http://10.0.0." + i + ":2380");
            assertEquals(204, status(send(discovery, "PUT", path + "/_report/m" + i, "", report)));
        }
        String status = head("GET", path + "/_status", "", 0);
        List<WireClient> readers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            readers.add(open(discovery, status));
        }
        for (WireClient reader : readers) {
            assertTrue(reader.input().read() >= 0);
        }
        for (WireClient reader : readers) {
            reader.close();
        }
        Eventually.await("the whole status", LIMIT, () -> {
            try (WireClient reader = connect(discovery, status)) {
                return reader.input().transferTo(OutputStream.nullOutputStream()) > 200L * 6 * report.length();
            }
        });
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

    private void callFails(int status, DeclaredRoute route, int length, String message) throws IOException {
        String trailers = GrpcFrames.end(
                open(port(route), GrpcFrames.call(route.route().path(), length, message) + GrpcFrames.last()));
        assertTrue(trailers.contains("grpc-status\1" + status), route + ": " + trailers);
    }

    private static void expect(int status, DeclaredRoute route, String response) {
        assertEquals(status, status(response), route + ": " + response);
    }
}
