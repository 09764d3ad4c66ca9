package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Certificate;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our members find each other by a token in a real etcd that has no v2 API, as members of etcd 3.6 do.
@Tag("ci")
class TokenBootstrapIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> OURS =
            List.of(Image.current().program("keyspace-server").toString());

    private final List<BornMember> members = new ArrayList<>();
    private StaticCluster registry;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        Certificate.make(directory);
        registry = StaticCluster.startSecured(Tool.requireEtcd().withoutV2(), directory, directory, 1);
    }

    @AfterEach
    void stop() {
        members.forEach(BornMember::close);
        registry.close();
    }

    @Test
    void threeMembersMeetWhileTheirEtcdRestarts() throws IOException {
        put("T", "_config/size", "3");
        // Nobody is at the first endpoint.
        String endpoints = "http://127.0.0.1:" + Ports.free(1) + "," + registry.clientUrl(0);
        BornMember first = begin("a", "T", endpoints);
        BornMember second = begin("b", "T", endpoints);
        awaitLine(first, "waiting for 1 more");
        awaitLine(second, "waiting for 1 more");

        registry.process(0).kill();
        registry.restart(0);
        registry.awaitHealthy();
        BornMember third = begin("c", "T", endpoints);

        members.forEach(BornMember::awaitHealthy);
        assertTrue(first.client().set("/met", "by a token").ok());
        String kept = third.client().get("/v2/keys/met?quorum=true").body();
        assertTrue(kept.contains("by a token"), kept);

        assertEnds("d", "T", endpoints, "discovery: cluster is full: discovery token T was used");
    }

    @Test
    void whoWithdrawsAndWhatIsNoMemberFoundsNothing() throws IOException {
        put("T", "_config/size", "2");
        BornMember first = begin("a", "T", registry.clientUrl(0));
        awaitLine(first, "waiting for 1 more");
        put("T", "members/b0", "no address");
        awaitLine(first, "invalid peer info returned from discovery service: /_etcd/registry/T/members/b0");

        put("U", "_config/size", "3");
        BornMember second = begin("b", "U", registry.clientUrl(0));
        awaitLine(second, "waiting for 2 more");
        put("U", "members/c0", "gone=http://127.0.0.1:1");
        awaitLine(second, "found peer c0");
        call("kv/deleterange", "{\"key\":\"" + base64("/_etcd/registry/U/members/c0") + "\"}");
        begin("c", "U", registry.clientUrl(0));
        begin("d", "U", registry.clientUrl(0));
        begin("e", "T", registry.clientUrl(0));

        members.forEach(BornMember::awaitHealthy);
    }

    @Test
    void whatCannotWorkEndsWithTheWordsOfEtcd() throws IOException {
        String endpoint = registry.clientUrl(0);
        assertEnds("a", "unknown", endpoint, "discovery: size key not found: discovery token unknown");
        put("many", "_config/size", "many");
        assertEnds("b", "many", endpoint, "discovery: size key is bad: discovery token many asks for 'many' members");
        put("T", "_config/size", "1");
        call("auth/user/add", "{\"name\":\"root\",\"password\":\"right\"}");
        call("auth/role/add", "{\"name\":\"root\"}");
        call("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        call("auth/enable", "{}");
        assertEnds("c", "T", endpoint, "discovery: etcdserver: user name is empty");
        assertEnds(
                "d",
                "T",
                endpoint,
                "discovery: etcdserver: authentication failed, invalid user ID or password",
                "--discovery-user=root:wrong");

        begin("e", "T", endpoint, "--discovery-user=root", "--discovery-password=right")
                .awaitHealthy();
    }

    @Test
    void endpointThatIsAwayIsAskedAgain() throws IOException {
        put("T", "_config/size", "1");
        registry.process(0).kill();
        BornMember member = begin("a", "T", registry.clientUrl(0));
        awaitLine(member, "error connecting to " + registry.clientUrl(0) + ", retrying in 2s");

        registry.restart(0);

        member.awaitHealthy();
    }

    @Test
    void etcdIsBelievedByItsAuthority() throws IOException {
        put("known", "_config/size", "1");
        put("any", "_config/size", "1");
        String endpoint = registry.securedUrl(0);

        awaitLine(begin("a", "known", endpoint), "error connecting to " + endpoint + ", retrying in 2s");
        begin("b", "known", endpoint, "--discovery-cacert=" + directory.resolve("cert.pem"))
                .awaitHealthy();
        begin("c", "any", endpoint, "--discovery-insecure-skip-tls-verify").awaitHealthy();
    }

    @Test
    void ourDiscoveryServerIsAnEtcdToThem() throws IOException {
        String address = "127.0.0.1:" + Ports.free(1);
        V2Client discovery = new V2Client("http://" + address);
        try (ServerProcess _ = ServerProcess.start(
                "discovery",
                directory,
                Map.of(),
                List.of(Image.current().program("discovery-server").toString(), "--addr", address))) {
            Eventually.await("the discovery server", LIMIT, () -> discovery
                    .get("/health")
                    .ok());
            String url = discovery.get("/new?size=2").body();
            String token = url.substring(url.lastIndexOf('/') + 1);

            begin("a", token, discovery.base(), "--discovery-user=root:unused");
            begin("b", token, address);

            members.forEach(BornMember::awaitHealthy);
            assertEnds("c", token, address, "discovery: cluster is full: discovery token " + token + " was used");
        }
    }

    private BornMember begin(String name, String token, String endpoints, String... more) {
        Stream<String> flags = Stream.of("--discovery-token", token, "--discovery-endpoints", endpoints);
        BornMember member = BornMember.start(OURS, directory, name, Stream.concat(flags, Stream.of(more)));
        members.add(member);
        return member;
    }

    private void assertEnds(String name, String token, String endpoints, String line, String... more) {
        BornMember member = begin(name, token, endpoints, more);
        assertEquals(1, member.process().exitCode(LIMIT), () -> member.process().output());
        String output = member.process().output();
        assertTrue(output.contains("failed to join discovery cluster (" + line), output);
    }

    private static void awaitLine(BornMember member, String text) {
        Eventually.await(member.name() + " to log '" + text + "'", LIMIT, () -> {
            member.process().requireAlive();
            return member.process().output().contains(text);
        });
    }

    private void put(String token, String key, String value) throws IOException {
        call(
                "kv/put",
                "{\"key\":\"" + base64("/_etcd/registry/" + token + "/" + key) + "\",\"value\":\"" + base64(value)
                        + "\"}");
    }

    private void call(String method, String json) throws IOException {
        V2Client.Reply reply = registry.client(0).postJson("/v3/" + method, json);
        assertTrue(reply.ok(), reply::toString);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
