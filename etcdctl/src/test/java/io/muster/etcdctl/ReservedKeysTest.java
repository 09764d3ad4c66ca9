package io.muster.etcdctl;

import static io.muster.etcdctl.SecretOptionTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretRing;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.testing.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What application certificates can do to fleet's and locksmith's keys.
@Tag("integration")
class ReservedKeysTest {
    private static final String FLEET = "/_coreos.com/fleet";
    private static final String LOCKS = "/coreos.com/updateengine/rebootlock";
    private static final String UNIT = "/v2/keys" + FLEET + "/job/a.service/object";
    private static final String BOTH_CLOSED = "closed  " + FLEET + "\nclosed  " + LOCKS + "\n";
    private static final String BOTH_OPEN = "open    " + FLEET + "\nopen    " + LOCKS + "\n";
    private static final String[] PAGE = {"Accept", "text/html"};
    private static final String[] FLEET_LOCK = {"fleet-lock-protocol", "true"};
    private static final String LOCK_CLIENT = "{\"client_params\":{\"id\":\"a\",\"group\":\"default\"}}";

    private final SecretRing ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));

    @TempDir
    Path directory;

    @Test
    void newClusterClosesEveryWayUntilARoleGrantsTheKeys() throws Exception {
        try (var cluster = new SecureMembers(directory, ring, 1)) {
            cluster.startAll("--fleet-lock");
            Place member = cluster.members.getFirst();
            Place proxy = cluster.startProxy();
            try (var root = new Client("root", member);
                    var app = new Client("app", member);
                    var proxiedRoot = new Client("root", proxy);
                    var proxiedApp = new Client("app", proxy)) {
                long first = root.index(root.expect(201, "PUT", UNIT, "value=hidden-unit"));
                root.expect(201, "PUT", "/v2/keys" + LOCKS + "/note", "value=hidden-lock");
                keysAreClosed(app, first);
                waysAroundAreClosed(cluster, app);

                Eventually.await(
                        "the proxy", () -> proxiedRoot.send("GET", UNIT, "").statusCode() == 200);
                proxiedApp.expect(401, "GET", UNIT, "");
                // As the loopback proxy does, which shows root's certificate for every local user.
                root.expect(401, "GET", UNIT, "", "Via", "1.1 loopback");
                assertFalse(cluster.run("doctor").out().contains("reserved"));

                for (String line : List.of(
                        "role add reboot",
                        "role grant reboot --path " + LOCKS + "/* --readwrite",
                        "user add app:pw",
                        "user grant app --roles reboot",
                        "user add root:pw",
                        "auth enable")) {
                    assertEquals(0, v2(cluster, line).exitCode(), line);
                    app.expect(401, "PUT", UNIT, "value=x");
                    if (line.startsWith("user grant")) {
                        app.expect(200, "POST", "/v1/pre-reboot", LOCK_CLIENT, FLEET_LOCK);
                    }
                }
                proxiedApp.expect(200, "GET", "/v2/keys" + LOCKS + "/note", "");
                app.expect(401, "GET", "/v2/keys" + LOCKS + "/note", "", "Via", "1.1 guest");
                assertEquals(
                        0,
                        v2(cluster, "role grant guest --path " + FLEET + "/* --write")
                                .exitCode());
                app.expect(200, "PUT", UNIT, "value=x", "Via", "1.1 guest");
                assertTrue(cluster.run("doctor").out().contains("from the v2 role guest"));
            }
        }
    }

    private static void keysAreClosed(Client app, long first) throws Exception {
        String refusal = app.expect(401, "PUT", UNIT, "value=x").body();
        assertTrue(refusal.contains("\"errorCode\":110") && refusal.contains("etcdctl reserved open"), refusal);
        for (String line : List.of(
                "GET " + FLEET,
                "HEAD " + FLEET + "/",
                "GET " + FLEET + "/job?wait=true&recursive=true",
                "GET /%5Fcoreos.com%2Ffleet/job",
                "POST " + LOCKS,
                "DELETE /_coreos.com?recursive=true",
                "PUT /coreos.com?dir=true&prevExist=true&ttl=1",
                "PUT /coreos.com/updateengine?value=file")) {
            String[] words = line.split(" ", -1);
            app.expect(401, words[0], "/v2/keys" + words[1], "");
        }
        app.expect(201, "PUT", "/v2/keys/coreos.com/network/config", "value=flannel");
        app.expect(201, "PUT", "/v2/keys" + FLEET + "ing", "value=x");
        for (String target : List.of(
                "/v2/keys/?recursive=true",
                "/v2/keys/coreos.com?recursive=true&quorum=true",
                "/v2/keys/?wait=true&recursive=true&waitIndex=" + first,
                "/keys/?search=o",
                "/keys/coreos.com")) {
            String body = app.expect(200, "GET", target, "", PAGE).body();
            assertTrue(body.contains("flannel") && !body.contains("hidden-") && !body.contains("rebootlock"), body);
        }
        assertFalse(app.expect(200, "GET", "/v2/keys/_coreos.com?recursive=true", "")
                .body()
                .contains("hidden-"));
        app.expect(403, "GET", "/keys" + LOCKS + "/note", "", PAGE);
        app.expect(403, "POST", "/keys/", "action=create&name=_coreos.com/fleet/x&value=x", PAGE);
        app.expect(303, "POST", "/keys/", "action=create&name=own&value=x", PAGE);
        app.expect(403, "POST", "/v1/pre-reboot", LOCK_CLIENT, FLEET_LOCK);
    }

    private void waysAroundAreClosed(SecureMembers cluster, Client app) throws Exception {
        app.expect(403, "GET", "/v2/snapshot", "");
        app.expect(403, "PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}");
        app.expect(403, "PUT", "/v2/auth/enable", "");
        app.expect(403, "POST", "/v3/auth/role/add", "{\"name\":\"root\"}");
        app.expect(200, "GET", "/v2/auth/enable", "");

        Path files = directory.resolve("app");
        assertEquals("", cluster.run("cert issue app --out " + files).err());
        Map<String, String> env = cluster.env();
        env.remove("ETCDCTL_CLUSTER_SECRET_FILE");
        env.putAll(Map.of(
                "ETCDCTL_CACERT",
                files + "/ca.pem",
                "ETCDCTL_CERT",
                files + "/cert.pem",
                "ETCDCTL_KEY",
                files + "/key.pem"));
        for (String line : List.of(
                "user add root:pw", "auth enable", "reserved open", "snapshot save " + directory.resolve("stolen"))) {
            assertFails("use the certificate of root", run(env, line));
        }
        assertEquals(0, run(env, "put a 1").exitCode());
        cluster.ok("snapshot save " + directory.resolve("saved"));
    }

    @Test
    void quorumOfANewClusterClosesTheKeysAndALateMemberKeepsThemOpened() throws Exception {
        try (var cluster = new SecureMembers(directory, ring, 3);
                var app = new Client("app", cluster.members.getFirst())) {
            cluster.start(cluster.members.get(0));
            cluster.start(cluster.members.get(1));
            app.awaitService();
            app.expect(401, "PUT", UNIT, "value=x");

            // The mark outlasts a restart before the log has the entry.
            cluster.stop(cluster.members.get(0));
            cluster.stop(cluster.members.get(1));
            cluster.start(cluster.members.get(0));
            cluster.start(cluster.members.get(1));
            app.awaitService();
            app.expect(401, "PUT", UNIT, "value=x");
            Eventually.await(
                    "the entry", () -> cluster.run("reserved list").out().equals(BOTH_CLOSED));

            assertEquals(BOTH_OPEN, cluster.ok("reserved open"));
            startLate(cluster);
            app.expect(201, "PUT", UNIT, "value=x");
        }
    }

    @Test
    void upgradedClusterStaysOpenUntilTheCommandThatDoctorNames() throws Exception {
        try (var cluster = new SecureMembers(directory, ring, 3);
                var app = new Client("app", cluster.members.getFirst());
                var root = new Client("root", cluster.members.getFirst())) {
            List<Place> early = cluster.members.subList(0, 2);
            for (Place member : early) {
                cluster.start(member, "--max-cluster-version=4");
            }
            app.awaitService();
            assertFalse(cluster.run("doctor").out().contains("reserved"));
            assertFails("need cluster version 5", cluster.run("reserved close"));
            for (Place member : early) {
                cluster.stop(member);
                cluster.start(member);
            }
            startLate(cluster);
            Eventually.await(
                    "the upgrade", () -> cluster.run("reserved close /own/").exitCode() == 0);
            assertEquals(
                    "closed  /own\n" + BOTH_OPEN, v2(cluster, "reserved list").out());

            app.expect(201, "PUT", "/v2/keys/_other/fleet/engine/version", "value=1");
            app.expect(201, "PUT", "/v2/keys/_other/fleet/machines/a/object", "value={}");
            app.expect(201, "PUT", "/v2/keys" + LOCKS + "/semaphore", "value={}");
            String report = cluster.run("doctor").out();
            for (String part : List.of("/_other/fleet", LOCKS, "run etcdctl reserved close")) {
                assertTrue(report.contains(part), report);
            }
            assertTrue(cluster.run("cert issue app --out " + directory.resolve("app"))
                    .err()
                    .contains("reserved close"));

            var stream = app.http.send(
                    app.request("GET", "/v2/keys/coreos.com?wait=true&recursive=true&stream=true", "")
                            .build(),
                    HttpResponse.BodyHandlers.ofInputStream());
            try (var events = new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
                assertTrue(cluster.ok("reserved close").contains("closed  /_other/fleet\n"));
                root.expect(201, "PUT", "/v2/keys" + LOCKS + "/note", "value=hidden");
                root.expect(201, "PUT", "/v2/keys/coreos.com/network", "value=flannel");
                assertTrue(events.readLine().contains("flannel"));
            }
            app.expect(401, "GET", "/v2/keys/_other/fleet/machines", "");
            Eventually.await(
                    "a quiet doctor", () -> !cluster.run("doctor").out().contains("reserved"));

            assertFails("below the root", cluster.run("reserved close /a /"));
            assertFails("not a reserved directory", cluster.run("reserved open /own /a"));
            app.expect(401, "PUT", "/v2/keys/own/a", "value=x");
            cluster.ok("reserved open /own");
            app.expect(201, "PUT", "/v2/keys/own/a", "value=x");
        }
    }

    private static void startLate(SecureMembers cluster) throws Exception {
        Place late = cluster.members.getLast();
        cluster.start(late);
        Eventually.await(
                "the late member",
                () -> cluster.run("member list").out().contains(late.url())
                        && !Files.exists(late.dataDir().resolve("member/reserving")));
    }

    private static CommandLine v2(SecureMembers cluster, String line) {
        Map<String, String> env = cluster.env();
        env.put("ETCDCTL_API", "2");
        return run(env, line);
    }

    private static CommandLine run(Map<String, String> env, String line) {
        return CommandLine.run(env, "", List.of(line.split(" ", -1)));
    }

    /// The holder of a certificate, at one server.
    private final class Client implements AutoCloseable {
        final HttpClient http;
        private final String url;

        Client(String name, Place server) throws Exception {
            this.url = server.url();
            this.http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(ring.issue(new CertifiedClient.User(name, 0), Instant.now(), Duration.ofDays(1))
                            .context(_ -> {}))
                    .build();
        }

        HttpRequest.Builder request(String method, String target, String body) {
            return HttpRequest.newBuilder(URI.create(url + target))
                    .timeout(Duration.ofSeconds(60))
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
        }

        HttpResponse<String> send(String method, String target, String body, String... headers) throws Exception {
            HttpRequest.Builder request = request(method, target, body);
            return http.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }

        HttpResponse<String> expect(int status, String method, String target, String body, String... headers)
                throws Exception {
            HttpResponse<String> response = send(method, target, body, headers);
            assertEquals(status, response.statusCode(), method + " " + target + ": " + response.body());
            return response;
        }

        long index(HttpResponse<String> response) {
            return response.headers().firstValueAsLong("X-Etcd-Index").orElseThrow();
        }

        void awaitService() throws Exception {
            Eventually.await("a quorum", () -> {
                try {
                    return send("GET", "/v2/keys/?quorum=true", "").statusCode() == 200;
                } catch (IOException _) {
                    return false;
                }
            });
        }

        @Override
        public void close() {
            http.shutdownNow();
        }
    }
}
