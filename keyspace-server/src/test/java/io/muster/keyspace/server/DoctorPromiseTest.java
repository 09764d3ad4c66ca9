package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The promise and the conditions on whole servers.
@Tag("integration")
class DoctorPromiseTest {
    // Each slow fsync is a finding for ten seconds.
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rw-------");

    @TempDir
    private Path root;

    @Test
    void aReplacementNeedsCredentialsAndAListThatNamesSurvivors() throws Exception {
        try (var servers = new Servers(root)) {
            Place a = servers.place("a");
            Place b = servers.place("b");
            Place c = servers.place("c");
            String list = SecureServers.initialCluster(a, b, c);
            KeyspaceServer first = servers.start(a, list, "--join=auto");
            servers.start(b, list);
            servers.start(c, list);
            assertEquals(Diagnosis.Scope.HEALING, await(servers, a).scope());
            await(servers, b, Diagnosis.HEALING_UNCHECKED);

            String user = "{\"user\":\"root\",\"password\":\"right\"}";
            put(servers, b, "/v2/auth/users/root", user);
            // With its default permissions, the guest role would be a finding too.
            put(servers, b, "/v2/auth/roles/guest", "{\"role\":\"guest\"}");
            put(servers, b, "/v2/auth/enable", "");
            await(servers, a, "healing-access");

            Place spare = new Place("http", "c", root.resolve("spare"), Ports.free(), c.peer());
            servers.startProxy(spare, "--proxy=on", list).close();
            RunningServer standby = servers.start(spare.flags(list, "--join=auto"), Map.of());
            Eventually.await("the refusal", () -> standby.warnings().stream()
                    .map(Problem::check)
                    .toList()
                    .contains("join"));
            standby.close();

            String login = "--join-user=root:right";
            String existing = "--initial-cluster-state=existing";
            first.close();
            String stale = SecureServers.initialCluster(a, servers.place("x"), servers.place("y"));
            first = servers.start(a, stale, existing, "--join=auto", login);
            await(servers, a, "healing-lookup");

            first.close();
            String aliases = "--initial-cluster=" + a.listed() + ",b=http://localhost:" + b.peer();
            servers.start(a, aliases, existing, "--join=auto", login);
            Eventually.await("the promise", () -> checks(servers, a, Diagnosis.PATH).stream()
                    .allMatch("restarts"::equals));
        }
    }

    @Test
    void aClusterWithASecretGetsThePromiseAndItsProxyReportsItsOwnJobs() throws Exception {
        try (var secure = new SecureServers(root)) {
            Place[] places = {secure.place("a"), secure.place("b"), secure.place("c")};
            for (Place place : places) {
                secure.start(place, SecureServers.initialCluster(places), "--join=auto");
                Files.setPosixFilePermissions(secure.secretFile(place), OWNER);
            }
            assertTrue(await(secure.servers, places[0]).notes().isEmpty());

            Place proxy = secure.place("proxy");
            Files.setPosixFilePermissions(secure.secretFile(proxy), OWNER);
            Path obstacle = Files.createFile(secure.localTls(proxy).directory());
            secure.startProxy(proxy, places);
            Eventually.await("the condition", () -> checks(secure.servers, proxy, Diagnosis.PROXY_PATH)
                    .equals(List.of("local-certificate")));
            awaitMetric(secure.servers, proxy, "local-certificate", 1);

            Files.delete(obstacle);
            awaitMetric(secure.servers, proxy, "local-certificate", 0);
        }
    }

    @Test
    void thePromiseIsNotRepeatedAfterAMemberHasStopped() throws Exception {
        try (var servers = new Servers(root)) {
            Place a = servers.place("a");
            Place b = servers.place("b");
            Place c = servers.place("c");
            String list = SecureServers.initialCluster(a, b, c);
            KeyspaceServer observer = servers.start(a, list);
            List<KeyspaceServer> others = List.of(servers.start(b, list), servers.start(c, list));
            await(servers, a);

            // A leader would take longer to stop.
            KeyspaceServer follower = others.stream()
                    .filter(each -> each.view().id() != observer.view().status().leaderId())
                    .findFirst()
                    .orElseThrow();
            long id = follower.view().id();
            follower.close();
            Eventually.await("the loss", () -> !observer.view().isConnected(id));

            assertFalse(checks(servers, a, Diagnosis.PATH).isEmpty());
        }
    }

    @Test
    void aCertificateThatCannotBeReloadedIsAConditionUntilItIsCorrected() throws Exception {
        Path certificate = root.resolve("peer.crt");
        Path key = root.resolve("peer.key");
        new TestAuthority("ours").issue("member", "EC").write(certificate, key, true);
        try (var servers = new Servers(root)) {
            Place place = servers.place("a");
            String peer = place.secured().peerUrl();
            KeyspaceServer member = servers.start(
                    place,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--peer-cert-file=" + certificate,
                    "--peer-key-file=" + key);
            String valid = Files.readString(certificate);

            Files.writeString(certificate, "cut off");
            awaitMetric(servers, place, "tls-reload", 1);
            assertTrue(checks(servers, place, Diagnosis.PATH).contains("tls-reload"));
            assertTrue(servers.get(place.clientUrl() + "/metrics").body().contains("check=\"thread\"} 0"));
            assertTrue(member.warnings().getFirst().problem().contains(certificate.toString()));

            Files.writeString(certificate, valid);
            awaitMetric(servers, place, "tls-reload", 0);
        }
    }

    @Test
    void membersOnOneHostShareAMarkUnlessTheyAreOnLoopback() throws StartFailure {
        assertEquals(List.of(), marks("127.0.0.1"));
        assertFalse(Collections.disjoint(marks("a.example"), marks("a.example")));
    }

    // It binds nothing.
    private static List<String> marks(String host) throws StartFailure {
        return MachineMarks.of(ServerConfig.parse(
                List.of("--listen-peer-urls=http://0.0.0.0:2", "--initial-advertise-peer-urls=http://" + host + ":2"),
                Map.of()));
    }

    // An election fails the writes that are in flight.
    private static void put(Servers servers, Place via, String path, String json) {
        Eventually.await(
                path,
                () -> servers.send("PUT", via, path, "application/json", json).statusCode() < 500);
    }

    private static Diagnosis await(Servers servers, Place place, String... checks) {
        return Eventually.await(
                "the findings " + List.of(checks),
                LIMIT,
                () -> diagnosis(servers, place, Diagnosis.PATH),
                found -> found.findings().stream().map(Problem::check).toList().equals(List.of(checks)));
    }

    private static void awaitMetric(Servers servers, Place place, String check, int value) {
        Eventually.await("the metric", LIMIT, () -> servers.get(place.clientUrl() + "/metrics")
                .body()
                .contains("muster_condition{check=\"" + check + "\"} " + value));
    }

    private static List<String> checks(Servers servers, Place place, String path)
            throws IOException, InterruptedException {
        return diagnosis(servers, place, path).findings().stream()
                .map(Problem::check)
                .toList();
    }

    private static Diagnosis diagnosis(Servers servers, Place place, String path)
            throws IOException, InterruptedException {
        return Diagnosis.read(servers.get(place.clientUrl() + path).body().getBytes(StandardCharsets.UTF_8));
    }
}
