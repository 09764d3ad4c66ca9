package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.LocalTls;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.wire.Exposure;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.JoinProtocol;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who gets an answer from servers with a cluster secret.
@Tag("integration")
class SecretPortsTest {
    private static final int NO_ANSWER = 0;

    @TempDir
    Path root;

    private SecureServers secure;
    private Place member;
    private Place proxy;

    @BeforeEach
    void prepare() throws Exception {
        secure = new SecureServers(root);
        member = secure.place("member");
        proxy = secure.place("proxy");
    }

    @AfterEach
    void stop() {
        secure.close();
    }

    @Test
    void eachPortAnswersOnlyCertificatesOfItsRoleAndCluster() throws Exception {
        String metrics = "http://127.0.0.1:" + Ports.free();
        secure.start(member, SecureServers.initialCluster(member), "--listen-metrics-urls=" + metrics);
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        Path foreign = Files.writeString(
                root.resolve("foreign"), SecureServers.newRing().reveal());
        TlsIdentity user = user("app");
        TlsIdentity peer = ofPort(secure.secretFile(member), DerivedCa.Port.PEER);
        List<TlsIdentity> all = List.of(
                user,
                peer,
                ofPort(secure.secretFile(member), DerivedCa.Port.CLIENT),
                ofPort(foreign, DerivedCa.Port.PEER),
                SecretTls.ofClient(new SecretSettings(foreign, false), new CertifiedClient.Holder())
                        .identity());

        for (var port : Map.of(member.clientUrl(), user, proxy.clientUrl(), user, member.peerUrl(), peer)
                .entrySet()) {
            String url = port.getKey() + "/version";
            for (TlsIdentity shown : all) {
                // The client trusts the server, so only the server can refuse.
                var trusting = new TlsIdentity(
                        shown.certificate(), shown.key(), port.getValue().cas());
                assertEquals(
                        shown.equals(port.getValue()) ? 200 : NO_ANSWER,
                        status(trusting, "GET", url),
                        shown + " at " + url);
            }
            assertEquals(NO_ANSWER, status(new TlsFiles(null, null, List.of()).unverifiedContext(), "GET", url));
            assertEquals(NO_ANSWER, status(user, "GET", url.replace("https:", "http:")));
        }
        assertEquals(200, status(user, "GET", metrics + "/health"));
        assertEquals(404, status(user, "GET", metrics + "/v2/keys/ready"));
    }

    @Test
    void membersAndProxiesAreValidForFurtherHosts() throws Exception {
        String hosts = "--cluster-secret-hosts=*.example.com,192.0.2.100";
        secure.start(member, SecureServers.initialCluster(member), hosts);
        secure.servers.startProxy(
                proxy, secure.flags(proxy, "--proxy=on", SecureServers.initialCluster(member), hosts));
        secure.awaitWrite(proxy);

        for (Place place : List.of(member, proxy)) {
            for (String host : List.of("etcd.example.com", "192.0.2.100")) {
                try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), place.client());
                        Socket socket = user("app")
                                .context(_ -> {})
                                .getSocketFactory()
                                .createSocket(plain, host, place.client(), true)) {
                    socket.getOutputStream()
                            .write(("GET /v2/members HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
                    String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                    assertTrue(response.startsWith("HTTP/1.1 200") && !response.contains(host), response);
                }
            }
        }
    }

    @Test
    void onlyAHolderOfTheSecretJoins() throws Exception {
        secure.startCluster(member);
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);

        assertEquals(403, status(user("root"), "POST", member.clientUrl() + JoinProtocol.PLAN));
        assertEquals(403, status(user("root,OU=muster-secret-holder"), "POST", member.clientUrl() + JoinProtocol.PLAN));
        assertEquals(403, status(user("root"), "POST", proxy.clientUrl() + JoinProtocol.PLAN));

        enableAuth();
        Place joiner = secure.place("joiner");
        secure.start(joiner, "--join=" + member.clientUrl());
        secure.awaitWrite(joiner);
        assertEquals(2, secure.servers.members(member).size());
    }

    @Test
    void proxyPassesOnItsClientsUserAndNoOther() throws Exception {
        secure.startCluster(member);
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        enableAuth();
        String claim = ":"
                + Base64.getEncoder().encodeToString(user("root").certificate().getEncoded()) + ":";

        for (Place place : List.of(member, proxy)) {
            String url = place.clientUrl() + "/v2/keys/ready";
            assertEquals(200, status(secure.localTls(place).files().context(), "PUT", url));
            assertEquals(401, status(user("app"), "PUT", url));
            assertEquals(401, status(user("app"), "PUT", url, "Client-Cert", claim));
            assertEquals(401, status(user("root"), "PUT", url, "X-Forwarded-For", "192.0.2.1"));
        }
    }

    @Test
    void proxyDisconnectsARevokedWatcherAndReplacesItsLocalFiles() throws Exception {
        secure.startCluster(member);
        secure.startProxy(proxy, member);
        secure.awaitWrite(proxy);
        String url = proxy.clientUrl() + "/v2/keys/ready";
        try (Socket watcher =
                user("root").context(_ -> {}).getSocketFactory().createSocket("127.0.0.1", proxy.client())) {
            watcher.setSoTimeout(60_000);
            watcher.getOutputStream()
                    .write("GET /v2/keys/ready?wait=true HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
                            .getBytes(StandardCharsets.UTF_8));
            InputStream events = watcher.getInputStream();
            assertEquals("HTTP/1.1 200", new String(events.readNBytes(12), StandardCharsets.UTF_8));
            Eventually.await(
                    "the revocation",
                    () -> secure.servers
                                    .send(
                                            "POST",
                                            member,
                                            CertificateProtocol.REVOKE,
                                            "application/json",
                                            "{\"name\":\"root\"}")
                                    .statusCode()
                            == 200);

            assertNotEquals(200, status(user("root"), "GET", url));
            // The member ends the watch, but only the proxy can close this persistent connection.
            assertDoesNotThrow(events::readAllBytes);
        }
        Eventually.await(
                "new files", () -> status(secure.localTls(proxy).files().context(), "GET", url) == 200);
    }

    @Test
    void localFilesArePrivateAndReturnAfterTheirDeletion() throws Exception {
        secure.startCluster(member);
        LocalTls local = secure.localTls(member);
        Path key = local.directory().resolve(TlsIdentity.KEY_FILE);
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        assertEquals(member.clientUrl() + "\n", Files.readString(local.endpointsFile()));

        Files.delete(key);

        Eventually.await(
                "new files", () -> status(local.files().context(), "GET", member.clientUrl() + "/version") == 200);
    }

    @Test
    void publicOrBrokenSecretFileIsReportedUntilItIsCorrected() throws Exception {
        KeyspaceServer server = secure.start(member, SecureServers.initialCluster(member));
        Path file = Files.writeString(secure.secretFile(member), "MUSTER1-TYPO");
        assertEquals(List.of(Exposure.UNUSABLE_SECRET.warning()), server.warnings());

        Files.writeString(file, secure.ring.reveal());
        for (Path path : List.of(root, file)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        assertEquals(List.of(Exposure.PUBLIC_SECRET.warning()), server.warnings());
    }

    private void enableAuth() throws Exception {
        assertEquals(201, auth("PUT", "users/root", "{\"user\":\"root\",\"password\":\"p\"}"));
        assertEquals(200, auth("PUT", "enable", ""));
        assertEquals(200, auth("DELETE", "roles/guest", ""));
    }

    private int auth(String method, String path, String body) throws Exception {
        return secure.servers
                .send(method, member, "/v2/auth/" + path, "application/json", body)
                .statusCode();
    }

    private TlsIdentity user(String name) {
        return secure.issue(new CertifiedClient.User(name, 0));
    }

    private static TlsIdentity ofPort(Path secret, DerivedCa.Port port) throws UnusableTls {
        return SecretTls.ofPort(new SecretSettings(secret, false), port, List.of("127.0.0.1"))
                .identity();
    }

    private static int status(TlsIdentity identity, String method, String url, String... header) throws Exception {
        return status(identity.context(_ -> {}), method, url, header);
    }

    private static int status(SSLContext tls, String method, String url, String... header) throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).method(method, BodyPublishers.noBody());
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            return http.send(
                            (header.length == 0 ? request : request.headers(header)).build(), BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException _) {
            return NO_ANSWER;
        }
    }
}
