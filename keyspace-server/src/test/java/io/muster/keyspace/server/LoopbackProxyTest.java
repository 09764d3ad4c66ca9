package io.muster.keyspace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.proxy.LoopbackProxy;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.WireClient;
import io.muster.testing.WireClient.Answer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The proxy of Vagrant's machines, in front of a member with a secret.
@Tag("integration")
class LoopbackProxyTest {
    private static final String HOST = "Host: 127.0.0.1:4001\r\n";
    private static final String JSON = "application/json";

    @TempDir
    Path root;

    private final int port = Ports.free();
    private SecureServers secure;
    private Place member;
    private KeyspaceServer server;
    private LoopbackProxy proxy;

    @BeforeEach
    void start() throws Exception {
        secure = new SecureServers(root);
        member = secure.place("a");
        server = secure.startCluster(member).getFirst();
        proxy = LoopbackProxy.start(List.of(tlsDirectory(), String.valueOf(port), "/own/fleet/"));
    }

    @AfterEach
    void stop() {
        proxy.close();
        secure.close();
    }

    @Test
    void servesTheLinesOfTheTutorials() throws Exception {
        assertEquals(201, send("PUT", "/v2/keys/message", "value=Hello").status());
        assertEquals(
                200, send("PUT", "/v2/keys/message?prevValue=Hello", "value=Hi").status());
        assertTrue(send("GET", "/v2/keys/message", "").body().contains("\"Hi\""));
        assertEquals(200, send("DELETE", "/v2/keys/message", "").status());
        assertEquals(201, send("POST", "/v2/keys/queue", "value=job").status());
        assertEquals(200, send("DELETE", "/v2/keys/queue?recursive=true", "").status());
        for (String key : List.of("/foo?ttl=20", "/_hidden", "/coreos.com/network/config", "/own/fleets", "/a%20b")) {
            assertEquals(201, send("PUT", "/v2/keys" + key, "value=x").status(), key);
        }
        assertTrue(send("PUT", "/v2/keys/größe", "value=x").body().contains("\"/größe\""));
        for (String path : List.of(
                "/version",
                "/health",
                "/v2/keys",
                "/v2/keys/?recursive=true",
                "/v2/members",
                "/v2/machines",
                "/v2/stats/self",
                "/v2/stats/leader",
                "/v2/stats/store")) {
            assertEquals(200, send("GET", path, "").status(), path);
        }
        assertEquals(301, send("GET", "/v2/keys//foo", "").status());

        try (WireClient watch = connect()) {
            watch.send("GET /v2/keys/service?wait=true&recursive=true HTTP/1.1\r\n" + HOST + "\r\n");
            WireClient.Head head = watch.head();
            assertEquals(200, head.status());
            assertEquals(201, send("PUT", "/v2/keys/service/one", "value=x").status());
            assertTrue(watch.chunk().orElseThrow().contains("/service/one"));
        }
    }

    @Test
    void noSpellingChangesAProtectedKey() throws Exception {
        List<String> keys =
                List.of("/_coreos.com/fleet/job", "/coreos.com/updateengine/rebootlock/semaphore", "/own/fleet/job");
        for (String key : keys) {
            assertEquals(201, secure.servers.put(member, key, "kept"));
        }
        String before = contents();
        for (String path : List.of(
                "/v2/keys/_coreos.com/fleet/job",
                "/v2/keys/_coreos.com/fleet/new",
                "/v2/keys/%5Fcoreos%2Ecom%2ffleet/job",
                "/v2%2Fkeys/_coreos.com/fleet/job",
                "/v2/keys//_coreos.com/./fleet/job",
                "/v2/keys/a/../_coreos.com/fleet/job",
                "/v2/keys/a/%2e%2e/_coreos.com/fleet/job",
                "http://127.0.0.1/v2/keys/_coreos.com/fleet/job",
                "/v1/keys/_coreos.com/fleet/job",
                "/v2/keys/_coreos.com/",
                "/v2/keys/coreos.com/updateengine/rebootlock/semaphore",
                "/v2/keys/coreos.com/updateengine",
                "/v2/keys/coreos.com",
                "/v2/keys/own/fleet/job",
                "/v2/keys/own",
                "/v2/keys/_etcd/machines/x",
                "/v2/keys/",
                "/v2/keys",
                "/v2/keys/../members")) {
            for (Answer answer : writes(path)) {
                assertEquals(403, answer.status(), path + ": " + answer.body());
            }
        }
        // These are other keys, and must stay so on their way to the member.
        for (String key : List.of(
                "/coreos.com%3F",
                "/coreos.com#",
                "/coreos.com;a",
                "/coreos.com€",
                "/coreos.comį",
                "/coreos%252Ecom",
                "/a/..;/coreos.com",
                "/a\\..\\coreos.com",
                "/coreos.com%00",
                "/a?key=/coreos.com&")) {
            var _ = writes("/v2/keys" + key);
        }

        assertEquals(before, contents());
        assertTrue(send("GET", "/v2/keys" + keys.getLast(), "").body().contains("kept"));
        // The cluster has reserved this one.
        assertEquals(401, send("GET", "/v2/keys" + keys.getFirst(), "").status());
    }

    @Test
    void refusesAllOtherRoutesAndWebPages() throws Exception {
        String self = "/v2/members/" + server.self().hexId();
        for (String line : List.of(
                "POST /v2/members",
                "PUT " + self,
                "DELETE " + self,
                "GET /v2/snapshot",
                "GET /v2/keys/../snapshot",
                "GET /v2/keysx",
                "PATCH /v2/keys/a",
                "OPTIONS /v2/keys/a",
                "PUT /v2/auth/users/root",
                "GET /v2/auth/users",
                "PUT /v2/auth/enable",
                "PUT /v2/admin/config",
                "PUT /config/local/log",
                "POST /v1/pre-reboot",
                "POST " + CertificateProtocol.RENEW,
                "GET /",
                "GET /debug/vars",
                "POST /v3/kv/put",
                "POST /v3/maintenance/snapshot",
                "POST /etcdserverpb.KV/Put")) {
            Answer answer = send(line.split(" ", 2)[0], line.split(" ", 2)[1], "{}");
            assertEquals(403, answer.status(), line);
            assertTrue(answer.body().contains("this port serves only"), line + ": " + answer.body());
        }
        for (String headers : List.of(
                "Host: rebound.example:4001\r\n",
                "Host: 127.0.0.1.example\r\n",
                HOST + "Origin: http://page.example\r\n",
                HOST + "Origin: null\r\n",
                HOST + "Sec-Fetch-Site: cross-site\r\n",
                HOST + "Connection: Upgrade\r\nUpgrade: websocket\r\n")) {
            assertEquals(403, send("GET", "/v2/keys/ready", headers, "").status(), headers);
            assertEquals(403, send("POST", "/v2/keys/queue", headers, "value=x").status(), headers);
        }
        assertEquals(
                200, send("GET", "/version", "Host: localhost:2379\r\n", "").status());
        try (WireClient grpc = connect()) {
            grpc.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            assertFalse(grpc.answer("GET").ok());
        }
        try (WireClient large = connect()) {
            large.send(
                    "PUT /v2/keys/a HTTP/1.1\r\n" + HOST + "Content-Length: 100000000\r\nExpect: 100-continue\r\n\r\n");
            assertEquals(413, large.head().status());
        }
    }

    @Test
    void clientsAreGuestsAlthoughItsCertificateNamesRoot() throws Exception {
        administer("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}");
        administer("PUT", "/v2/auth/enable", "");
        administer("PUT", "/v2/auth/roles/guest", "{\"role\":\"guest\",\"revoke\":{\"kv\":{\"write\":[\"/*\"]}}}");
        String login =
                HOST + "Authorization: Basic " + Base64.getEncoder().encodeToString("root:pw".getBytes(UTF_8)) + "\r\n";

        assertEquals(401, send("PUT", "/v2/keys/a", "value=x").status());
        assertEquals(
                401,
                send("PUT", "/v2/keys/a", HOST + "Connection: Via, X-Forwarded-For\r\n", "value=x")
                        .status());
        assertEquals(201, send("PUT", "/v2/keys/a", login, "value=x").status());
        assertEquals(
                403,
                send("PUT", "/v2/keys/_coreos.com/fleet/a", login, "value=x").status());
    }

    @Test
    void followsTheMembersCertificateToAnotherSecret() throws Exception {
        assertEquals(200, send("GET", "/version", "").status());
        Path certificate = Path.of(tlsDirectory(), "cert.pem");
        String old = Files.readString(certificate);
        server.close();
        assertEquals(502, send("GET", "/version", "").status());

        Files.writeString(secure.secretFile(member), SecureServers.newRing().reveal());
        secure.start(member);

        assertNotEquals(old, Files.readString(certificate));
        Eventually.await("a read", () -> send("GET", "/v2/keys/ready", "").ok());
    }

    @Test
    void takesNoAddress() {
        for (String address : List.of("0.0.0.0:4001", "http://0.0.0.0:4001", "0", "65536")) {
            var failure = assertThrows(StartFailure.class, () -> LoopbackProxy.start(List.of(tlsDirectory(), address)));
            assertTrue(String.valueOf(failure.getMessage()).contains("'" + address + "' is neither"));
        }
        assertThrows(IOException.class, () -> new WireClient(URI.create("http://127.0.0.2:" + port)).close());
    }

    private List<Answer> writes(String target) throws IOException {
        String query = target.contains("?") ? "" : "?";
        return List.of(
                send("PUT", target, "value=changed"),
                send("PUT", target, "dir=true&prevExist=true&ttl=500"),
                send("POST", target, "value=changed"),
                send("DELETE", target + query + "&recursive=true", ""));
    }

    private String contents() throws Exception {
        StringBuilder all = new StringBuilder();
        for (String directory : List.of("/_coreos.com", "/coreos.com", "/own")) {
            all.append(secure.servers
                    .get(member.clientUrl() + "/v2/keys" + directory + "?recursive=true&sorted=true")
                    .body());
        }
        return all.toString();
    }

    private void administer(String method, String path, String json) throws Exception {
        var response = secure.servers.send(method, member, path, JSON, json);
        assertEquals(2, response.statusCode() / 100, response.body());
    }

    private String tlsDirectory() {
        return secure.localTls(member).directory().toString();
    }

    private Answer send(String method, String target, String form) throws IOException {
        return send(method, target, HOST, form);
    }

    private Answer send(String method, String target, String headers, String form) throws IOException {
        try (WireClient client = connect()) {
            client.send((method + " " + target + " HTTP/1.1\r\n" + headers
                            + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + form.length()
                            + "\r\n\r\n" + form)
                    .getBytes(UTF_8));
            return client.answer(method);
        }
    }

    private WireClient connect() throws IOException {
        return new WireClient(URI.create("http://127.0.0.1:" + port), Duration.ofMinutes(1), _ -> {});
    }
}
