package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.os.DurableFile;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.RenewalProof;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import io.muster.keyspace.server.Servers.Place;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.CertificateProtocol.CertificateName;
import io.muster.member.cluster.CertificateProtocol.GenerationsQuery;
import io.muster.member.cluster.CertificateProtocol.RenewalOrder;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.RotationProtocol;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class CertificateRoutesTest {

    private static final int NO_ANSWER = 0;

    @TempDir
    Path root;

    private SecureServers secure;
    private Place member;

    @BeforeEach
    void prepare() throws Exception {
        secure = new SecureServers(root);
        member = secure.place("member");
    }

    @AfterEach
    void stop() {
        secure.close();
    }

    @Test
    void revocationEndsWatchesAndSessionsAndReplacesTheLocalFiles() throws Exception {
        secure.startCluster(member);
        SSLContext copy = secure.localTls(member).files().context();
        try (SSLSocket first = watch(copy);
                SSLSocket resumed = watch(copy);
                SSLSocket other = watch(user("other"))) {
            assertEquals(
                    first.getSession().getCreationTime(), resumed.getSession().getCreationTime());

            revoke("root");
            secure.servers.put(member, "/watched", "news");

            assertFalse(rest(first).contains("news"));
            assertFalse(rest(resumed).contains("news"));
            assertTrue(rest(other).contains("news"));
        }
        assertEquals(NO_ANSWER, read(copy, member));
        // A reset of the connection can overtake the alert.
        Eventually.await("an alert", () -> assertThrows(
                        IOException.class, () -> watch(user("root")).close())
                .toString()
                .contains("fatal alert"));
        assertEquals(200, read(secure.localTls(member).files().context(), member));
    }

    @Test
    void revocationEndsOnlyThatClientsWatchThroughAProxy() throws Exception {
        secure.startCluster(member);
        Place proxy = secure.place("proxy");
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        try (SSLSocket other = watch(user("other"), proxy);
                SSLSocket revoked = watch(user("app"), proxy)) {
            revoke("app");
            secure.servers.put(member, "/watched", "news");
            assertFalse(rest(revoked).contains("news"));
            assertTrue(rest(other).contains("news"));
        }
    }

    @Test
    void memberThatMissedARevocationServesOnlyItsOwnMachineUntilItHasCaughtUp() throws Exception {
        Place late = secure.place("late");
        List<KeyspaceServer> servers = secure.startCluster(member, secure.place("second"), late);
        SSLContext revoked = user("app");
        assertEquals(200, read(revoked, late));
        servers.getLast().close();
        secure.awaitWrite(member);
        revoke("app");
        servers.get(0).close();
        servers.get(1).close();

        String metrics = "https://127.0.0.1:" + Ports.free();
        secure.start(late, "--listen-metrics-urls=" + metrics);
        assertEquals(
                200,
                status(
                        user("monitor"),
                        HttpRequest.newBuilder(URI.create(metrics + "/metrics")).build()));
        assertEquals(NO_ANSWER, read(revoked, late));
        assertEquals(200, read(secure.localTls(late).files().context(), late));

        secure.start(member);
        for (Place place : List.of(member, late)) {
            Eventually.await("a client of " + place.name(), () -> {
                assertEquals(NO_ANSWER, read(revoked, place));
                return read(user("other"), place) == 200;
            });
            assertEquals(NO_ANSWER, read(revoked, place));
        }
    }

    @Test
    void clientsMayOnlyRenewTheirOwnValidCertificateWithASoundKey() throws Exception {
        secure.startCluster(member);
        Place proxy = secure.place("proxy");
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        byte[] key = CertificateTemplate.newKeys().getPublic().getEncoded();
        byte[] offCurve = key.clone();
        offCurve[key.length - 1] ^= 1;
        byte[] p384 =
                KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic().getEncoded();
        SSLContext app = user("app");

        Eventually.await("a renewal through the proxy", () -> status(app, renewal(proxy, key)) == 200);
        for (byte[] bad : List.of(offCurve, p384, new byte[0])) {
            assertEquals(400, status(app, renewal(member, bad)));
        }
        for (Place place : List.of(member, proxy)) {
            assertEquals(403, secure.servers.send(renewal(place, key)).statusCode());
        }

        // As from a proxy whose client has kept a connection open.
        TlsIdentity expired = secure.ring.issue(
                new CertifiedClient.User("app", 0), Instant.now().minusSeconds(120), Duration.ofMinutes(1));
        HttpRequest forwarded = forwarding(renewal(member, key), expired.certificate());
        assertEquals(403, status(secure.issue(new CertifiedClient.Proxy()).context(_ -> {}), forwarded));

        revoke("app");
        assertNotEquals(200, status(app, renewal(proxy, key)));
        assertTrue(secure.servers
                .send(post(member, CertificateProtocol.GENERATIONS, new GenerationsQuery()))
                .body()
                .contains("\"app\":"));
    }

    @Test
    void memberVerifiesForwardedCertificates() throws Exception {
        secure.startCluster(member);
        SSLContext proxy = secure.issue(new CertifiedClient.Proxy()).context(_ -> {});
        HttpRequest read = HttpRequest.newBuilder(URI.create(member.clientUrl() + "/v2/keys/"))
                .build();
        var app = new CertifiedClient.User("app", 0);
        X509Certificate genuine = secure.issue(app).certificate();
        X509Certificate forged = new CertificateTemplate(
                        app.subject(),
                        genuine.getPublicKey(),
                        CertificateTemplate.Purpose.CLIENT,
                        List.of(),
                        genuine.getSerialNumber(),
                        genuine.getNotBefore().toInstant(),
                        genuine.getNotAfter().toInstant())
                .sign(genuine.getIssuerX500Principal(), CertificateTemplate.newKeys());
        X509Certificate ofServer;
        try (SSLSocket socket = watch(user("other"))) {
            ofServer = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
        Duration day = Duration.ofDays(1);

        assertEquals(200, status(proxy, forwarding(read, genuine)));
        for (X509Certificate bad : List.of(
                forged,
                ofServer,
                secure.ring.trusted(DerivedCa.Port.CLIENT).getFirst(),
                SecureServers.newRing().issue(app, Instant.now(), day).certificate(),
                secure.ring
                        .issue(app, Instant.now().minus(day.multipliedBy(2)), day)
                        .certificate(),
                secure.ring
                        .issue(app, Instant.now().plus(day.multipliedBy(2)), day)
                        .certificate())) {
            assertEquals(403, status(proxy, forwarding(read, bad)), bad::toString);
        }
        for (String malformed : List.of(":A:", ":AAAA:", "::")) {
            assertEquals(403, status(proxy, forwarding(read, malformed)), malformed);
        }
    }

    @Test
    void proxyOfAnotherSecretServesAClientButRenewsOnlyWithItsProof() throws Exception {
        secure.startCluster(member);
        SecretRing next = SecureServers.newRing();
        DurableFile.write(secure.secretFile(member), secure.ring.reveal() + next.reveal(), DurableFile.OWNER_ONLY);
        SSLContext proxy = secure.issue(new CertifiedClient.Proxy()).context(_ -> {});
        TlsIdentity app = next.issue(new CertifiedClient.User("app", 0), Instant.now(), Duration.ofDays(1));
        X509Certificate shown = app.certificate();
        KeyPair keys = CertificateTemplate.newKeys();
        HttpRequest read = HttpRequest.newBuilder(URI.create(member.clientUrl() + "/v2/keys/"))
                .build();
        HttpRequest renewal = forwarding(renewal(member, keys.getPublic().getEncoded()), shown);

        assertEquals(200, status(proxy, forwarding(read, shown)));
        assertEquals(403, status(proxy, renewal));
        for (String proof : List.of(
                "A",
                RenewalProof.sign(shown, keys.getPrivate(), keys.getPublic()),
                RenewalProof.sign(
                        shown, app.key(), CertificateTemplate.newKeys().getPublic()))) {
            assertEquals(403, status(proxy, proving(renewal, proof)));
        }
        assertEquals(200, status(proxy, proving(renewal, RenewalProof.sign(shown, app.key(), keys.getPublic()))));
    }

    @Test
    void clientOfAProxyCannotRenewTheCertificateThatTheProxyShowsForAll() throws Exception {
        secure.startCluster(member);
        Place proxy = secure.place("proxy");
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        TlsIdentity front = secure.issue(new CertifiedClient.User("root", 0));
        SSLContext tls = front.context(_ -> {});
        KeyPair keys = CertificateTemplate.newKeys();
        String proof = RenewalProof.sign(front.certificate(), front.key(), keys.getPublic());

        for (Place place : List.of(member, proxy)) {
            HttpRequest direct = renewal(place, keys.getPublic().getEncoded());
            Eventually.await("a renewal at " + place.name(), () -> status(tls, direct) == 200);
            for (String header : List.of("Via: 1.1 front", "X-Forwarded-For: 127.0.0.2", "Forwarded: for=127.0.0.2")) {
                HttpRequest relayed = HttpRequest.newBuilder(direct, (_, _) -> true)
                        .headers(header.split(": ", 2))
                        .build();
                assertEquals(403, status(tls, relayed), place.name() + ", " + header);
                assertEquals(200, status(tls, proving(relayed, proof)), place.name() + ", " + header);
            }
        }
    }

    @Test
    void proxyDisconnectsAClientWhoseCertificateExpires() throws Exception {
        secure.startCluster(member);
        Place proxy = secure.place("proxy");
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        // A stalled machine may miss the lifetime of one certificate.
        Eventually.await(
                "a watch that ends",
                Duration.ofMinutes(2),
                () -> {
                    TlsIdentity app =
                            secure.ring.issue(new CertifiedClient.User("app", 0), Instant.now(), Duration.ofSeconds(3));
                    try (SSLSocket socket = watch(app.context(_ -> {}), proxy)) {
                        rest(socket);
                        return Instant.now()
                                .isAfter(app.certificate().getNotAfter().toInstant());
                    } catch (IOException | AssertionError _) {
                        return false;
                    }
                },
                ended -> ended);
    }

    @Test
    void routesForHoldersRefuseOtherClientsAndMalformedBodies() throws Exception {
        secure.startCluster(member);
        SSLContext administrator = user("root");
        for (String path : List.of(
                CertificateProtocol.GENERATIONS,
                CertificateProtocol.TERMS,
                CertificateProtocol.REVOKE,
                CertificateProtocol.ENFORCE,
                CertificateProtocol.RECORD,
                CertificateProtocol.LIST,
                RotationProtocol.MEMBERS,
                RotationProtocol.REPORT,
                RotationProtocol.PUSH,
                RotationProtocol.PULL,
                RotationProtocol.POLL)) {
            assertEquals(403, status(administrator, post(member, path, new CertificateName("app"))), path);
            for (String body : List.of("", "null", "{", "[".repeat(50_000))) {
                assertEquals(
                        400,
                        secure.servers
                                .send("POST", member, path, "application/json", body)
                                .statusCode(),
                        path);
            }
        }
    }

    @Test
    void stepOfARotationForAnotherMemberChangesNothing() throws Exception {
        secure.startCluster(member);
        SecretRing next = SecureServers.newRing();
        var step = new RotationProtocol.RotationStep(
                new Rotation(Rotation.Stage.ADDED, secure.ring.toString(), next.toString()),
                next.reveal().strip());

        var response = secure.servers.send(post(member, RotationProtocol.PUSH + "?member=1", step));

        assertEquals(421, response.statusCode(), response.body());
        assertEquals(secure.ring.reveal(), Files.readString(secure.secretFile(member)));
    }

    private void revoke(String name) throws Exception {
        var response = secure.servers.send(post(member, CertificateProtocol.REVOKE, new CertificateName(name)));
        assertEquals(200, response.statusCode(), response.body());
    }

    private SSLContext user(String name) throws UnusableTls {
        return secure.issue(new CertifiedClient.User(name, 0)).context(_ -> {});
    }

    private SSLSocket watch(SSLContext tls) throws IOException {
        return watch(tls, member);
    }

    private static SSLSocket watch(SSLContext tls, Place place) throws IOException {
        var socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", place.client());
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write("GET /v2/keys/watched?wait=true HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n"
                        .getBytes(StandardCharsets.UTF_8));
        assertEquals("HTTP/1.1 200", new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8));
        return socket;
    }

    private static String rest(SSLSocket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static HttpRequest renewal(Place place, byte[] key) {
        return post(
                place,
                CertificateProtocol.RENEW,
                new RenewalOrder(Base64.getEncoder().encodeToString(key)));
    }

    private static HttpRequest forwarding(HttpRequest request, X509Certificate client) {
        return forwarding(request, ":" + Base64.getEncoder().encodeToString(Pem.der(client)) + ":");
    }

    private static HttpRequest forwarding(HttpRequest request, String header) {
        return HttpRequest.newBuilder(request, (_, _) -> true)
                .header("Client-Cert", header)
                .build();
    }

    private static HttpRequest proving(HttpRequest renewal, String proof) {
        return HttpRequest.newBuilder(renewal, (_, _) -> true)
                .uri(URI.create(renewal.uri() + "?" + CertificateProtocol.PROOF + "=" + proof))
                .build();
    }

    private static HttpRequest post(Place place, String path, Record body) {
        return HttpRequest.newBuilder(URI.create(place.clientUrl() + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JoinProtocol.write(body)))
                .build();
    }

    private static int read(SSLContext tls, Place place) throws InterruptedException {
        return status(
                tls,
                HttpRequest.newBuilder(URI.create(place.clientUrl() + "/v2/keys/"))
                        .build());
    }

    private static int status(SSLContext tls, HttpRequest request) throws InterruptedException {
        try (HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .build()) {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        } catch (IOException _) {
            return NO_ANSWER;
        }
    }
}
