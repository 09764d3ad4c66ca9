package io.muster.etcdctl;

import static io.muster.etcdctl.SecretOptionTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.common.secret.CertifiedClient;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `etcdctl limit`, and the effect of a limit on each API.
@Tag("integration")
class RequestLimitTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String REFUSAL = "app is limited to 1 request per second; this one was not executed, so retry";
    private static final int BURST = 12;

    @TempDir
    Path root;

    @Test
    void badArgumentsNameTheRemedy() {
        for (String api : List.of("", "2", "3")) {
            var env = Map.of("ETCDCTL_API", api, "ETCDCTL_ENDPOINTS", "http://127.0.0.1:" + Ports.free());
            assertFails("root is never limited", run(env, "limit set root 5"));
            assertFails("invalid name \"a\\nb\"", run(env, "limit set a\nb 5"));
            assertFails("limit set app 100", run(env, "limit set app"));
            for (String rate : List.of("0", "1.5", "5/s", "1000001", "99999999999999999999")) {
                assertFails("invalid rate \"" + rate + "\"", run(env, "limit set app " + rate));
            }
        }
    }

    @Test
    void oldClusterVersionIsReported() {
        try (var member = new LiveMember(root, "--max-cluster-version=4")) {
            assertFails("need cluster version 5", member.run("limit set app 5"));
            assertEquals("", member.ok("limit list"));
        }
    }

    @Test
    void certificateIsLimitedOnEveryTransportBehindAProxy() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            String url = cluster.startProxy().url();
            String there = " --endpoints=" + url;
            Eventually.await("the proxy", () -> cluster.run("put a 1" + there).exitCode() == 0);
            Eventually.await(
                    "a limit", () -> cluster.run("limit set app 1" + there).exitCode() == 0);
            assertEquals(
                    "{\"limits\":[{\"name\":\"app\",\"perSecond\":1}]}\n", cluster.ok("limit list -w json" + there));
            SSLContext tls = tls(cluster, "app");
            try (HttpClient app = http(tls);
                    HttpClient other = http(tls(cluster, "other"));
                    V3Channel grpc = new V3Channel(new EtcdAccess(
                            List.of(URI.create(url)),
                            () -> tls,
                            null,
                            new EtcdAccess.Limits(LIMIT, LIMIT, LIMIT, LIMIT)))) {
                for (HttpClient client : List.of(app, other)) {
                    var lift = request("POST", url + "/muster/limits/remove", "{\"name\":\"app\"}");
                    assertEquals(403, send(client, lift).join().statusCode());
                }
                assertEquals(0, refused(burst(other, _ -> request("PUT", url + "/v2/keys/ttl", "value=1&ttl=600"))));

                var v2 = burst(app, i -> request("PUT", url + "/v2/keys/k" + i, "value=1"));
                assertTrue(refused(v2) > 0);
                for (int i = 0; i < BURST; i++) {
                    var read = send(other, request("GET", url + "/v2/keys/k" + i, ""));
                    assertEquals(
                            v2.get(i).statusCode() == 429 ? 404 : 200,
                            read.join().statusCode());
                }
                var creates = "refresh=true&ttl=600&prevExist=false";
                assertTrue(refused(burst(app, i -> request("PUT", url + "/v2/keys/c" + i, creates))) > 0);
                assertTrue(refused(burst(app, _ -> request("POST", url + "/v3/kv/range", "{\"key\":\"YQ==\"}"))) > 0);

                var puts = IntStream.range(0, BURST)
                        .mapToObj(i -> grpc.call(
                                PutRequest.newBuilder().setKey(bytes("g" + i)).build()))
                        .toList();
                long served =
                        puts.stream().filter(put -> !isRefusal(put.join())).count();
                assertTrue(served < BURST);
                assertTrue(cluster.ok("get g --prefix -w fields").contains("\"Count\" : " + served + "\n"));

                double before = throttled(other, cluster.members.getFirst().url());
                assertEquals(0, refused(burst(app, _ -> request("PUT", url + "/v2/keys/ttl", "refresh=true&ttl=600"))));
                assertEquals(0, refused(burst(app, _ -> request("GET", url + "/health", ""))));
                repeatOnStream(grpc, LeaseKeepAliveRequest.newBuilder().setID(1).build(), BURST);
                assertEquals(before, throttled(other, cluster.members.getFirst().url()));

                var create = WatchCreateRequest.newBuilder().setKey(bytes("a"));
                repeatOnStream(
                        grpc, WatchRequest.newBuilder().setCreateRequest(create).build(), 3);
                assertTrue(throttled(other, cluster.members.getFirst().url()) > before);

                cluster.ok("limit remove app" + there);
                assertEquals(0, refused(burst(app, _ -> request("GET", url + "/v2/keys/ttl", ""))));
                assertFails("app has no limit", cluster.run("limit remove app"));
            }
        }
    }

    @Test
    void limitedCertificateCannotMakeItselfRoot() throws Exception {
        try (var cluster = new SecureMembers(root, 1);
                HttpClient app = http(tls(cluster, "app"))) {
            String url = cluster.members.getFirst().url();
            Eventually.await("a limit", () -> cluster.run("limit set app 100").exitCode() == 0);
            cluster.ok("reserved open");
            for (var enable : List.of(
                    request("PUT", url + "/v2/auth/enable", ""), request("POST", url + "/v3/auth/enable", "{}"))) {
                HttpResponse<String> response = send(app, enable).join();
                assertEquals(403, response.statusCode());
                assertTrue(response.body().contains("with a request limit cannot enable"), response.body());
            }
        }
    }

    @Test
    void largeRequestsGetALateErrorAndLeaveTheirMemory() throws Exception {
        try (var cluster = new SecureMembers(root, 1, "--max-request-bytes=500000", "--max-body-bytes=2000000")) {
            String url = cluster.members.getFirst().url();
            Eventually.await("a limit", () -> cluster.run("limit set app 1").exitCode() == 0);
            SSLContext tls = tls(cluster, "app");
            String value = "x".repeat(300_000);
            try (HttpClient app = http(tls);
                    HttpClient other = http(tls(cluster, "other"));
                    V3Channel grpc = new V3Channel(new EtcdAccess(
                            List.of(URI.create(url)),
                            () -> tls,
                            null,
                            new EtcdAccess.Limits(LIMIT, LIMIT, LIMIT, LIMIT)))) {
                var put = PutRequest.newBuilder().setKey(bytes("a")).setValue(bytes(value));
                var v2 = request("PUT", url + "/v2/keys/a", "value=" + value);
                var json = request("POST", url + "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
                assertLateRefusal(other, url, () -> grpc.call(put.build()).thenApply(RequestLimitTest::isRefusal));
                assertLateRefusal(
                        other, url, () -> send(app, v2).thenApply(response -> refused(List.of(response)) > 0));
                assertLateRefusal(
                        other, url, () -> send(app, json).thenApply(response -> refused(List.of(response)) > 0));
            }
        }
    }

    @Test
    void v3UserIsLimitedUnlessItHasTheRootRole() throws Exception {
        try (var member = new LiveMember(root, "--enable-v2=false");
                var grpc = V3Channel.plain(member.url(), LIMIT);
                var http = HttpClient.newHttpClient()) {
            Eventually.await("a limit", () -> member.run("limit set app 1").exitCode() == 0);
            assertTrue(member.run("limit set app 1").err().contains("no effect, because clients have no names"));
            List.of("user add root:r", "user add app:a", "role add r", "role grant-permission r read a")
                    .forEach(member::ok);
            List.of("user grant-role app r", "auth enable").forEach(member::ok);
            assertFails("only root", member.run("limit remove app --user=app:a"));
            assertFails("only root", member.run("limit list"));
            assertTrue(member.run("limit set App 1 --user=root:r").err().contains("no user is named App"));
            assertEquals("App, 1\napp, 1\n", member.ok("limit list --user=root:r"));

            var login = AuthenticateRequest.newBuilder().setName("app");
            for (int i = 0; i < 3; i++) {
                assertInstanceOf(
                        Reply.Status.class,
                        grpc.call(login.setPassword("wrong").build()).join());
            }
            assertEquals(0, throttled(http, member.url()));
            Eventually.await("a delayed login", () -> {
                assertFalse(token(grpc, login.setPassword("a").build()).isEmpty());
                return throttled(http, member.url()) > 0;
            });
            var options = new V3Channel.Options(token(grpc, login.build()), false, LIMIT);
            var range = request("POST", member.url() + "/v3/kv/range", "{\"key\":\"YQ==\"}")
                    .header("Authorization", options.token());
            assertTrue(refused(burst(http, _ -> range)) > 0);
            var read = RangeRequest.newBuilder().setKey(bytes("a")).build();
            assertInstanceOf(Reply.Response.class, grpc.call(read, options));

            member.ok("user grant-role app root --user=root:r");
            range.setHeader("Authorization", token(grpc, login.build()));
            assertEquals(0, refused(burst(http, _ -> range)));
            assertTrue(member.run("limit set app 1 --user=app:a").err().contains("has the root role"));
        }
    }

    @Test
    void v2UserIsLimitedAlsoInTheConsole() throws Exception {
        try (var member = new LiveMember(root);
                var http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            var env = Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", member.url());
            for (String line : List.of(
                    "user add root:r", "user add app:a", "auth enable", "-u root:r user grant app --roles=guest")) {
                assertEquals(
                        0, run(env, "--timeout=60s --total-timeout=60s " + line).exitCode(), line);
            }
            Eventually.await(
                    "a limit",
                    () -> run(env, "--timeout=60s -u root:r limit set app 1").exitCode() == 0);
            String basic = "Basic " + Base64.getEncoder().encodeToString("app:a".getBytes(StandardCharsets.UTF_8));
            var read = request("GET", member.url() + "/v2/keys/", "");
            assertEquals(0, refused(burst(http, _ -> read)));
            read.header("Authorization", basic);
            assertEquals(200, send(http, read).join().statusCode());
            assertTrue(refused(burst(http, _ -> read)) > 0);

            var logIn = request("POST", member.url() + "/log-in", "name=app&password=a")
                    .header("Accept", "text/html");
            String cookie =
                    send(http, logIn).join().headers().firstValue("Set-Cookie").orElseThrow();
            var page = request("GET", member.url() + "/", "")
                    .header("Accept", "text/html")
                    .header("Cookie", cookie.substring(0, cookie.indexOf(';')));
            assertTrue(refused(burst(http, _ -> page)) > 0);
        }
    }

    /// Repeats a request until it waits for its error without any memory.
    private static void assertLateRefusal(
            HttpClient observer, String url, Supplier<CompletableFuture<Boolean>> attempt) {
        List<String> free =
                List.of("muster_limit_used{limit=\"body-bytes\"} 0", "muster_limit_used{limit=\"v3-body-bytes\"} 0");
        Eventually.await("a late refusal", () -> {
            var refused = Stream.generate(attempt).limit(3).toList();
            boolean seen = false;
            while (!seen && !refused.stream().allMatch(CompletableFuture::isDone)) {
                List<String> now = metrics(observer, url);
                seen = now.containsAll(free) && !now.contains("muster_throttle_waiting_requests 0");
            }
            return refused.stream().map(CompletableFuture::join).toList().contains(true) && seen;
        });
    }

    private static void repeatOnStream(V3Channel grpc, Message request, int count) throws InterruptedException {
        try (V3Channel.Call stream = grpc.open(request)) {
            for (int i = 1; i < count; i++) {
                stream.send(request);
            }
            for (int i = 0; i < count; i++) {
                assertInstanceOf(Reply.Response.class, stream.next(LIMIT).orElseThrow());
            }
        }
    }

    private static String token(V3Channel grpc, AuthenticateRequest login) {
        Reply.Response reply =
                assertInstanceOf(Reply.Response.class, grpc.call(login).join());
        return ((AuthenticateResponse) reply.message()).getToken();
    }

    private static boolean isRefusal(Reply reply) {
        if (reply instanceof Reply.Status failed) {
            assertEquals("RESOURCE_EXHAUSTED", failed.code());
            assertTrue(failed.text().startsWith("etcdserver: too many requests: " + REFUSAL), failed.text());
        }
        return reply instanceof Reply.Status;
    }

    /// The number of refusals. All other responses must be successes.
    private static long refused(List<HttpResponse<String>> responses) {
        for (HttpResponse<String> response : responses) {
            assertTrue(
                    response.statusCode() == 429
                            ? response.body().contains(REFUSAL)
                                    && response.headers()
                                            .firstValue("Retry-After")
                                            .isPresent()
                            : response.statusCode() / 100 == 2,
                    response + ": " + response.body());
        }
        return responses.stream()
                .filter(response -> response.statusCode() == 429)
                .count();
    }

    /// The number of requests that a member has delayed or refused.
    private static double throttled(HttpClient client, String url) {
        return metrics(client, url).stream()
                .filter(line -> line.matches("muster_throttle_\\w+_total .*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    private static List<String> metrics(HttpClient client, String url) {
        return send(client, request("GET", url + "/metrics", ""))
                .join()
                .body()
                .lines()
                .toList();
    }

    private static List<HttpResponse<String>> burst(HttpClient client, IntFunction<HttpRequest.Builder> requests) {
        var sent = IntStream.range(0, BURST)
                .mapToObj(i -> send(client, requests.apply(i)))
                .toList();
        return sent.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<HttpResponse<String>> send(HttpClient client, HttpRequest.Builder request) {
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(String method, String url, String body) {
        return HttpRequest.newBuilder(URI.create(url))
                .timeout(LIMIT)
                .header("Content-Type", body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    private static SSLContext tls(SecureMembers cluster, String name) throws Exception {
        return cluster.ring
                .issue(new CertifiedClient.User(name, 0), Instant.now(), Duration.ofDays(1))
                .context(_ -> {});
    }

    private static HttpClient http(SSLContext tls) {
        return HttpClient.newBuilder().sslContext(tls).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static CommandLine run(Map<String, String> env, String line) {
        return CommandLine.run(env, "", List.of(line.split(" ", -1)));
    }
}
