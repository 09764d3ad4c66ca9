package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.DatedCertificate;
import io.muster.common.tls.TlsFiles;
import io.muster.keyspace.fixture.CapturedErrors;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.testing.Eventually;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The conditions and metrics of the files of a running member.
@Tag("integration")
class ServerCertificatesTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration YEAR = Duration.ofDays(365);

    private final Instant start = Instant.now().minusSeconds(60);
    private final DatedCertificate serverCa = DatedCertificate.root("servers", start, YEAR);
    private final DatedCertificate clientCa = DatedCertificate.root("clients", start, DAY);
    private final Path root;

    ServerCertificatesTest(@TempDir Path root) {
        this.root = root;
    }

    @Test
    void clientsCaWarnsWhileItIsTheLastOneOrAClientDependsOnIt() throws Exception {
        write("node", serverCa.leaf("node", start, Duration.ofDays(30)));
        write("app", clientCa.leaf("app", start, YEAR));
        write("servers", serverCa);
        write("trusted", clientCa);
        var app = new TlsFiles(root.resolve("app.pem"), root.resolve("app.key"), root.resolve("servers.pem"));
        try (var log = new CapturedErrors();
                var servers = new Servers(
                        root, HttpClient.newBuilder().sslContext(app.context()).build())) {
            Place place = servers.place("m").secured();
            KeyspaceServer server = start(servers, place);
            Eventually.await("the warning", () -> found(server).equals(List.of("warning trusted-ca-file")));

            write("trusted", clientCa, serverCa);
            assertEquals(List.of(), found(server));

            Eventually.await("a write", () -> servers.put(place, "/a", "1") / 100 == 2);
            Eventually.await("the warning", () -> found(server).equals(List.of("warning trusted-ca-file")));
            Instant end = clientCa.certificate().getNotAfter().toInstant();
            assertTrue(log.text().contains("expires at " + end + ": the CA CN=clients"), log::text);
            String metrics = servers.get(place.clientUrl() + "/metrics").body();
            assertEquals(
                    (double) end.getEpochSecond(),
                    Double.parseDouble(V3Browser.find(metrics, "_seconds\\{flag=\"trusted-ca-file\"} (\\S+)")));
            Eventually.await("the condition's metric", () -> servers.get(place.clientUrl() + "/metrics")
                    .body()
                    .contains("muster_condition{check=\"trusted-ca-file\"} 1"));

            write("trusted", clientCa, serverCa, DatedCertificate.root("clients", clientCa.keys(), start, YEAR));
            Eventually.await("its end", () -> found(server).isEmpty());
        }
    }

    @Test
    void eachOwnFileIsJudgedWithItsIntermediates() throws Exception {
        DatedCertificate brief = serverCa.intermediate("brief", start, DAY);
        write("node", brief.leaf("node", start, YEAR), brief);
        write("dialer", serverCa.leaf("dialer", start.minus(YEAR), YEAR));
        write("servers", serverCa);
        write("trusted", serverCa);
        try (var servers = new Servers(root)) {
            KeyspaceServer server = start(
                    servers,
                    servers.place("m").secured(),
                    "--peer-client-cert-file=" + root.resolve("dialer.pem"),
                    "--peer-client-key-file=" + root.resolve("dialer.key"));

            assertEquals(
                    List.of("warning cert-file", "warning peer-cert-file", "error peer-client-cert-file"),
                    Eventually.await(
                            "the conditions", Duration.ofMinutes(1), () -> found(server), all -> !all.isEmpty()));
        }
    }

    private KeyspaceServer start(Servers servers, Place place, String... more) throws Exception {
        Stream<String> flags = Stream.of(
                "--initial-cluster=" + place.listed(),
                "--cert-file=" + root.resolve("node.pem"),
                "--key-file=" + root.resolve("node.key"),
                "--trusted-ca-file=" + root.resolve("trusted.pem"),
                "--client-cert-auth",
                "--peer-cert-file=" + root.resolve("node.pem"),
                "--peer-key-file=" + root.resolve("node.key"),
                "--peer-trusted-ca-file=" + root.resolve("servers.pem"));
        return servers.start(place, Stream.concat(flags, Stream.of(more)).toArray(String[]::new));
    }

    private void write(String name, DatedCertificate... chain) {
        new TestAuthority.Identity(
                        Stream.of(chain).map(DatedCertificate::certificate).toList(), chain[0].keys())
                .write(root.resolve(name + ".pem"), root.resolve(name + ".key"), true);
    }

    private static List<String> found(KeyspaceServer server) {
        return server.warnings().stream()
                .filter(each -> ServerCertificates.CHECKS.contains(each.check()))
                .map((Problem each) -> each.severity() + " " + each.check())
                .toList();
    }
}
