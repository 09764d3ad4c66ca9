package io.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.common.secret.SecretRing;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatReading.Present;
import io.muster.keyspace.server.succession.HeartbeatRegister;
import io.muster.keyspace.server.succession.HeartbeatWrite;
import io.muster.keyspace.server.token.RemoteToken;
import io.muster.keyspace.server.token.TokenHeartbeat;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.TokenCredential;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenValue;
import io.muster.testing.Eventually;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The heartbeat is a register with compare-and-swap in both protocols, at this service and at an etcd.
@Tag("integration")
class TokenHeartbeatTest {
    private static final TokenCredential CREDENTIAL = TokenCredential.generate(new SecureRandom());
    private static final ClusterHeartbeat HEARTBEAT = new ClusterHeartbeat(
            7, 11, 1, Duration.ofMinutes(1), true, Instant.EPOCH, 1, 1, List.of(), List.of(), List.of());
    private static final InitialCluster INITIAL = InitialCluster.parse("a=http://127.0.0.1:1", "");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void atTheService(boolean permissive) throws Exception {
        try (LocalService service = LocalService.start("--data-dir=" + directory, "--permissive=" + permissive)) {
            Eventually.await("the storage", () -> service.get("/health").statusCode() == 200);
            for (boolean v3 : List.of(false, true)) {
                String url = service.newToken(1);
                String name = url.substring(url.lastIndexOf('/') + 1);
                String registration =
                        "/" + name + "/" + INITIAL.members().getFirst().hexId();
                assertEquals(
                        201,
                        service.send("PUT", registration, "value=" + URLEncoder.encode(INITIAL.format(), UTF_8))
                                .statusCode());

                check(v3 ? v3Token(service.url(), name) : token("--discovery=" + service.url() + "/" + name));
            }
        }
    }

    @Test
    void atAnEtcd() throws Exception {
        var nodes = new LocalNodes(directory);
        try {
            LocalNodes.Place etcd = nodes.place("etcd");
            LocalNodes.founded(nodes.run(etcd, List.of("--enable-v2=true")));
            for (RemoteToken token : List.of(
                    token("--discovery=" + etcd.clientUrl() + "/v2/keys/token"), v3Token(etcd.clientUrl(), "token"))) {
                Eventually.await(
                        "the etcd",
                        () -> token.read().handle((_, fault) -> fault == null).join());
                token.replace(TokenValue.absent(TokenKey.SIZE), "1").join();
                token.replace(
                                TokenValue.absent(new TokenKey(
                                        INITIAL.members().getFirst().hexId())),
                                INITIAL.format())
                        .join();

                check(token);
            }
        } finally {
            nodes.close();
        }
    }

    private static void check(RemoteToken token) {
        SecretRing secret = newSecret();
        SecretRing rotated = newSecret();
        HeartbeatRegister newMachine = HeartbeatRegister.of(new TokenHeartbeat(token), () -> secret);
        HeartbeatRegister leader = newMachine.withCredential(CREDENTIAL::text);
        var absent =
                assertInstanceOf(HeartbeatReading.Absent.class, leader.read().join());
        assertInstanceOf(
                HeartbeatWrite.Failed.class, leader.replace(absent, HEARTBEAT).join(), "no publication");
        token.replace(
                        TokenValue.absent(TokenKey.CLUSTER),
                        CREDENTIAL.sign(new PublishedCluster(7, 1, CREDENTIAL.key(), INITIAL.members())))
                .join();

        Present first = written(leader.replace(absent, HEARTBEAT).join());
        assertEquals(first, newMachine.read().join());
        assertInstanceOf(
                HeartbeatWrite.Overtaken.class,
                leader.replace(absent, HEARTBEAT.renewed(2)).join());
        Present claim = written(newMachine.replace(first, claimBy(12)).join());
        assertInstanceOf(
                HeartbeatWrite.Overtaken.class,
                newMachine.replace(first, claimBy(13)).join());
        assertInstanceOf(
                HeartbeatWrite.Overtaken.class,
                leader.replace(first, HEARTBEAT.renewed(3)).join());

        // The service has missed a whole rotation.
        HeartbeatRegister successor = HeartbeatRegister.of(new TokenHeartbeat(token), () -> rotated);
        assertInstanceOf(
                HeartbeatWrite.Failed.class,
                successor.replace(claim, claimBy(12)).join());
        Present last = written(successor
                .withCredential(CREDENTIAL::text)
                .replace(claim, claimBy(12))
                .join());
        assertEquals(last, leader.read().join());
        assertEquals(1, token.read().join().registrations().size());
    }

    private static ClusterHeartbeat claimBy(long history) {
        return HEARTBEAT.succeededBy(history, history, List.of("https://new:2380"), List.of());
    }

    private static Present written(HeartbeatWrite write) {
        return assertInstanceOf(HeartbeatWrite.Written.class, write, write::toString)
                .now();
    }

    private static SecretRing newSecret() {
        return new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
    }

    private static RemoteToken v3Token(String endpoint, String name) throws Exception {
        return token("--discovery-endpoints=" + endpoint, "--discovery-token=" + name);
    }

    private static RemoteToken token(String... flags) throws Exception {
        return RemoteToken.of(ServerConfig.parse(List.of(flags), Map.of())).orElseThrow();
    }
}
