package io.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.common.secret.SigningKey;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.TokenCredential;
import io.muster.member.token.Announcements;
import io.muster.member.token.TokenClaim;
import io.muster.testing.Eventually;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// The service's rules for the addresses that a cluster publishes, on each kind of storage.
@Tag("integration")
@ParameterizedClass
@ValueSource(strings = {"embedded", "--enable-v2=true", "--enable-v2=false"})
class PublicationTest {
    private static final String SECRET = "a secret that nobody can guess";
    private static final TokenCredential OWN = TokenCredential.generate(new SecureRandom());
    private static final TokenCredential OTHER = TokenCredential.generate(new SecureRandom());
    private static final SigningKey SECRET_KEY = SigningKey.generate(new SecureRandom());
    private static final ClusterHeartbeat HEARTBEAT = new ClusterHeartbeat(
            7, 11, 1, Duration.ofMinutes(1), true, Instant.EPOCH, 1, 1, List.of(), List.of(), List.of());
    private static final ClusterHeartbeat CLAIM = HEARTBEAT.succeededBy(12, 2, List.of(), List.of());

    private final String storage;

    private LocalNodes nodes;
    private LocalService service;

    private String path;
    private InitialCluster initial;

    PublicationTest(String storage) {
        this.storage = storage;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        String secret = "--admin-secret-file=" + Files.writeString(directory.resolve("secret"), SECRET + "\n");
        nodes = new LocalNodes(directory);
        if (storage.equals("embedded")) {
            service = LocalService.start(secret, "--data-dir=" + directory.resolve("data"));
        } else {
            LocalNodes.Place etcd = nodes.place("etcd");
            LocalNodes.founded(nodes.run(etcd, List.of(storage)));
            service = LocalService.start(secret, "--etcd=" + etcd.clientUrl());
        }
        Eventually.await("the storage", () -> service.get("/health").statusCode() == 200);
        issueToken();
    }

    @AfterEach
    void stop() throws Exception {
        service.close();
        nodes.close();
    }

    private void issueToken() throws Exception {
        String url = service.newToken(1);
        path = url.substring(url.lastIndexOf('/'));
        initial = InitialCluster.parse("a=http://127.0.0.1:1", url);
    }

    @Test
    void firstPublicationNeedsAFullTokenAndItsCluster() throws Exception {
        assertEquals(400, put(signed(OWN, 1, 2)));
        register();

        assertEquals(401, put(OWN.sign(new PublishedCluster(7, 1, OWN.key(), at(2)))));
        assertEquals(400, put("a=http://127.0.0.1:2"));
        assertEquals(400, put(signed(OWN, 1, 2).replace("key=", "x=" + "x".repeat(16 << 10) + "\nkey=")));
        // a restored cluster
        assertEquals(201, put(OWN.sign(new PublishedCluster(7, 1, OWN.key(), initial.members()))));
    }

    @Test
    void onlyTheNextPublicationOfTheSameCredentialReplacesIt() throws Exception {
        register();
        assertEquals(201, put(signed(OWN, 1, 2)));
        assertEquals(200, put(signed(OWN, 2, 3)));

        assertEquals(412, put(signed(OWN, 2, 4)), "an outdated leader");
        assertEquals(401, put(signed(OTHER, 3, 4)));
        assertEquals(401, put(signed(OWN, 3, 3).replace("127.0.0.1:3", "127.0.0.1:4")));
        assertEquals(401, put(OTHER.sign(new PublishedCluster(initial.clusterId(), 3, OWN.key(), at(4)))));
        assertEquals(400, put(PublishedCluster.RESET));
        for (String base : List.of(path, "/v2/keys/_etcd/registry" + path)) {
            assertEquals(401, service.send("DELETE", base + "/_cluster", "").statusCode());
            assertEquals(
                    401,
                    service.send("PUT", base + "/_cluster", "refresh=true&ttl=1")
                            .statusCode());
        }
        try (V3Keys keys = V3Keys.of(service.server().port())) {
            String key = "/_etcd/registry" + path + "/_cluster";
            var refusal = assertThrows(StatusRuntimeException.class, () -> keys.put(key, signed(OTHER, 3, 4)));
            assertEquals(Status.Code.PERMISSION_DENIED, refusal.getStatus().getCode());
            assertEquals(signed(OWN, 2, 3), keys.get(key).getKvs(0).getValue().toStringUtf8());
        }
    }

    @Test
    void peopleSeeItAndDiscoveryClientsDoNot() throws Exception {
        register();
        HttpResponse<String> before = service.get(path + "?recursive=true");
        long next = Long.parseLong(before.headers().firstValue("X-Etcd-Index").orElseThrow()) + 1;

        assertEquals(201, put(signed(OWN, 1, 2)));

        assertEquals(before.body(), service.get(path + "?recursive=true").body());
        try (HeldAnswer held =
                HeldAnswer.begin(service.server().port(), path + "?recursive=true&wait=true&waitIndex=" + next)) {
            service.send("PUT", path + "/f", "value=late=http://127.0.0.1:9");
            String event = held.nextLine();
            assertTrue(event.contains("late=http"), event);
        }
        assertTrue(service.get(path + "/_status")
                .body()
                .contains("[{\"id\":\"5\",\"name\":\"<b> c\",\"peerURLs\":[\"http://127.0.0.1:2\"]}]"
                        .replace("<b>", "\\u003cb\\u003e")));
        String page = service.send(service.request("GET", path, "")
                        .header("Accept", "text/html")
                        .build())
                .body();
        assertTrue(page.contains("&lt;b&gt; c") && page.contains("127.0.0.1:2<"), page);
    }

    @Test
    void administratorResetsItAndItEndsWithItsToken() throws Exception {
        register();
        assertEquals(201, put(signed(OWN, 1, 2)));
        assertEquals(400, admin("PUT", "?size=3"));
        assertEquals(
                400, admin("DELETE", "/members/" + initial.members().getFirst().hexId()));

        assertEquals(200, admin("DELETE", "/cluster"));

        assertFalse(service.get(path + "/_status").body().contains("127.0.0.1:2"));
        assertEquals(200, put(OTHER.sign(new PublishedCluster(7, 1, OTHER.key(), at(2)))));
        assertEquals(401, put(signed(OWN, 2, 2)));
        assertEquals(200, admin("POST", "/expire"));
        assertEquals(404, service.get(path + "/_cluster").statusCode());
        assertEquals(404, put(signed(OWN, 1, 2)));
    }

    @Test
    void clusterRecreatesALostTokenFullAndSecret() throws Exception {
        path = "/" + "0123456789abcdef".repeat(2);
        assertEquals(401, claim(claimOf(OWN, 1).replace("127.0.0.1:2", "127.0.0.1:3")));
        assertEquals(400, claim(signed(OWN, 1, 2)));
        assertEquals(404, service.get(path).statusCode());

        assertEquals(201, claim(claimOf(OWN, 1)));

        String status = service.get(path + "/_status").body();
        assertTrue(status.contains("\"state\":\"complete\"") && status.contains("\"secret\":true"), status);
        assertEquals(200, admin("GET", ""));
        assertEquals(401, claim(claimOf(OTHER, 2)));
        assertEquals(412, claim(claimOf(OWN, 2)), "it is full");
        assertEquals(200, put(signed(OWN, 2, 3)));
    }

    @Test
    void claimEvictsWaitingMembersButLeavesAFullToken() throws Exception {
        register();
        assertEquals(412, claim(claimOf(OWN, 1)));
        assertEquals(200, admin("PUT", "?size=2"));

        assertEquals(201, claim(claimOf(OWN, 1)));

        String listing = service.get(path).body();
        assertTrue(listing.contains("=http://127.0.0.1:2") && !listing.contains(initial.format()), listing);
        assertTrue(service.get(path + "/_config/size").body().contains("\"value\":\"1\""));
    }

    @Test
    void deletedOrExpiredTokenStaysAwayUntilTheAdministratorReleasesIt() throws Exception {
        register();
        for (boolean deletes : List.of(true, false)) {
            assertEquals(deletes ? 204 : 200, deletes ? admin("DELETE", "") : admin("POST", "/expire"));

            assertEquals(401, claim(claimOf(OWN, 1)));
            assertEquals(404, service.get(path).statusCode());

            assertEquals(204, admin("DELETE", "/cluster"));
            assertEquals(201, claim(claimOf(OWN, 1)));
        }
    }

    @Test
    void onlyTheClusterAnnouncesAndDiscoveryClientsDoNotSeeIt() throws Exception {
        register();
        assertEquals(401, announce(OWN, 1, at(3)), "no key is known yet");
        assertEquals(201, put(signed(OWN, 1, 2)));
        String listing = service.get(path + "?recursive=true").body();

        assertEquals(401, announce(OTHER, 1, at(3)));
        assertEquals(400, announce(OWN, 1, Collections.nCopies(33, at(3).getFirst())));
        assertEquals(400, write("_moved", signed(OWN, 1, 2)));
        assertEquals(201, announce(OWN, 1, at(3)));
        assertEquals(412, announce(OWN, 1, at(4)));
        assertEquals(200, announce(OWN, 2, List.of()));

        assertEquals(401, service.send("DELETE", path + "/_moved", "").statusCode());
        assertEquals(listing, service.get(path + "?recursive=true").body());
    }

    @Test
    void heartbeatIsWrittenByTheClusterAndClaimedWithTheSecretItNames() throws Exception {
        register();
        String first = SignedHeartbeat.write(HEARTBEAT, "", List.of(SECRET_KEY, keyOf(OWN)));
        assertEquals(401, write("_heartbeat", first), "no key is known yet");
        assertEquals(201, put(signed(OWN, 1, 2)));
        String listing = service.get(path + "?recursive=true").body();

        assertEquals(401, write("_heartbeat", SignedHeartbeat.write(HEARTBEAT, "", List.of(SECRET_KEY))));
        assertEquals(400, write("_heartbeat", signed(OWN, 2, 2)));
        assertEquals(201, write("_heartbeat", first));
        assertEquals(412, write("_heartbeat", first), "a repetition");
        assertEquals(401, write("_heartbeat", SignedHeartbeat.write(CLAIM, first, List.of(keyOf(OTHER)))));
        String claim = SignedHeartbeat.write(CLAIM, first, List.of(SECRET_KEY));
        assertEquals(200, write("_heartbeat", claim));
        assertEquals(401, write("_heartbeat", SignedHeartbeat.write(HEARTBEAT, claim, List.of(keyOf(OWN)))));

        assertEquals(401, service.send("DELETE", path + "/_heartbeat", "").statusCode());
        assertEquals(listing, service.get(path + "?recursive=true").body());
        assertEquals(401, put(signed(OWN, 2, 3)), "a member of 0.3.0");
        assertEquals(401, put(signedAs(HEARTBEAT.history())));
        assertEquals(200, put(signedAs(CLAIM.history())));
        assertEquals(200, admin("DELETE", "/cluster"));
        assertEquals(404, service.get(path + "/_heartbeat").statusCode());
    }

    private static SigningKey keyOf(TokenCredential credential) {
        return new SigningKey(credential.text());
    }

    private String signedAs(long history) {
        var cluster = new PublishedCluster(initial.clusterId(), 2, OWN.key(), at(3));
        return OWN.sign(PublishedCluster.withHistory(cluster.lines(), history));
    }

    private String claimOf(TokenCredential credential, int sequence) {
        var cluster = new PublishedCluster(initial.clusterId(), sequence, credential.key(), at(2));
        return credential.sign(TokenClaim.of(cluster, path, 1).lines());
    }

    private int claim(String text) throws Exception {
        return write("_claim", text);
    }

    private int announce(TokenCredential credential, int sequence, List<MemberInfo> members) throws Exception {
        return write("_moved", credential.sign(new Announcements(initial.clusterId(), sequence, members).lines()));
    }

    private void register() throws Exception {
        String key = path + "/" + initial.members().getFirst().hexId();
        assertEquals(201, service.send("PUT", key, "value=" + initial.format()).statusCode());
    }

    private String signed(TokenCredential credential, int sequence, int port) {
        return credential.sign(new PublishedCluster(initial.clusterId(), sequence, credential.key(), at(port)));
    }

    private static List<MemberInfo> at(int port) {
        return List.of(new MemberInfo(5, "<b> c", List.of("http://127.0.0.1:" + port), List.of()));
    }

    private int put(String text) throws Exception {
        return write("_cluster", text);
    }

    private int write(String key, String text) throws Exception {
        return service.send("PUT", path + "/" + key, "value=" + URLEncoder.encode(text, UTF_8))
                .statusCode();
    }

    private int admin(String method, String rest) throws Exception {
        return service.send(service.request(method, "/admin/tokens" + path + rest, "")
                        .header("Authorization", "Bearer " + SECRET)
                        .build())
                .statusCode();
    }
}
