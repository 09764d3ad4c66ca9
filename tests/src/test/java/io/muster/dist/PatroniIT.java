package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.testing.Eventually;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two Patroni clusters on the same members, one through each API. The one on v2 then moves to v3.
@Tag("system")
@Tag("programs")
class PatroniIT {
    private static final String IS_REPLICA = "select pg_is_in_recovery()";
    private static final String STARTED = "select pg_postmaster_start_time()";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void bothClustersFailOverAndOneMigrates(@TempDir Path data) throws IOException {
        Prerequisites.root();
        Prerequisites.program("patroni", "patroni");
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> server = List.of(Image.current().program("etcd").toString());
        try (StaticCluster members = StaticCluster.start(server, data.resolve("members"), 3);
                PatroniNode v3Primary = new PatroniNode(data, "etcd3", hosts(members), 1);
                PatroniNode v2Primary = new PatroniNode(data, "etcd", hosts(members), 1)) {
            List<PatroniNode> primaries = List.of(v3Primary, v2Primary);
            primaries.forEach(
                    primary -> primary.await("select count(*) from pg_roles where rolname = 'replicator'", "1"));
            try (PatroniNode v3Replica = new PatroniNode(data, "etcd3", hosts(members), 2);
                    PatroniNode v2Replica = new PatroniNode(data, "etcd", hosts(members), 2)) {
                List<PatroniNode> replicas = List.of(v3Replica, v2Replica);
                replicas.forEach(replica -> replica.await(IS_REPLICA, "t"));

                // Losing the members' leader must not change PostgreSQL's.
                int killed = members.leader();
                members.process(killed).kill();
                int survivor = members.leader();
                String url = members.clientUrl(survivor);
                for (PatroniNode primary : primaries) {
                    assertEquals(Optional.of(""), primary.sql("create table kept as select 42 as n"), primary.name());
                }
                replicas.forEach(replica -> replica.await("select n, pg_is_in_recovery() from kept", "42|t"));
                assertEquals(v3Primary.name(), v3Value(url, "/service/etcd3/leader"));

                for (PatroniNode primary : primaries) {
                    primary.close();
                }
                replicas.forEach(replica -> replica.await("select n, pg_is_in_recovery() from kept", "42|f"));
                assertEquals(v3Replica.name(), v3Value(url, "/service/etcd3/leader"));
                assertEquals(v2Replica.name(), v2Value(members.client(survivor), "/service/etcd/leader"));

                v3Replica.stop();
                try (PatroniNode standby = new PatroniNode(data, "etcd", hosts(members), 3)) {
                    standby.await(IS_REPLICA, "t");
                    migrate(v2Replica, standby, url, members.client(survivor));
                }
            }
        }
    }

    private static void migrate(PatroniNode primary, PatroniNode standby, String url, V2Client v2) throws IOException {
        List<PatroniNode> nodes = List.of(primary, standby);
        List<String> started =
                List.of(primary.sql(STARTED).orElseThrow(), standby.sql(STARTED).orElseThrow());
        List<PatroniGuide.Step> steps = PatroniGuide.steps();
        for (PatroniGuide.Step step : steps) {
            step.run(nodes, url);
            assertEquals(Optional.of(""), primary.sql("insert into kept values (1)"), step.toString());
            if (step.equals(steps.getFirst())) {
                // On a busy machine, `pause --wait` gives up early, and the guide says to wait.
                for (PatroniNode node : nodes) {
                    Eventually.await("the pause", LIMIT, () -> v2Value(v2, memberKey(node))
                            .contains("\"pause\":true"));
                }
            }
        }
        // A copied key has a lease of its own, whereas Patroni has one lease for both keys.
        Eventually.await("the primary to own the leader key", LIMIT, () -> {
            List<Long> leases = Stream.of("/service/etcd/leader", memberKey(primary))
                    .flatMap(key -> v3Key(url, key).stream())
                    .map(KeyValue::getLease)
                    .toList();
            return leases.size() == 2 && leases.getFirst().equals(leases.getLast());
        });
        for (PatroniNode node : nodes) {
            Eventually.await("the end of the pause", LIMIT, () -> v3Key(url, memberKey(node))
                    .filter(member -> !member.getValue().toStringUtf8().contains("pause"))
                    .isPresent());
        }
        assertEquals(primary.name(), v3Value(url, "/service/etcd/leader"));
        assertEquals(v2Value(v2, "/service/etcd/initialize"), v3Value(url, "/service/etcd/initialize"));
        assertEquals(v2Value(v2, "/service/etcd/history"), v3Value(url, "/service/etcd/history"));
        standby.await("select count(*), pg_is_in_recovery() from kept where n = 1", steps.size() + "|t");
        assertEquals(
                started,
                List.of(primary.sql(STARTED).orElseThrow(), standby.sql(STARTED).orElseThrow()));
    }

    private static String memberKey(PatroniNode node) {
        return "/service/etcd/members/" + node.name();
    }

    private static String hosts(StaticCluster members) {
        return IntStream.range(0, members.size())
                .mapToObj(i -> URI.create(members.clientUrl(i)).getAuthority())
                .collect(Collectors.joining(","));
    }

    private static String v2Value(V2Client member, String key) throws IOException {
        return member.get("/v2/keys" + key + "?quorum=true")
                .json()
                .at("/node/value")
                .asText();
    }

    private static String v3Value(String url, String key) {
        return v3Key(url, key).orElseThrow().getValue().toStringUtf8();
    }

    private static Optional<KeyValue> v3Key(String url, String key) {
        try (V3Channel member = V3Channel.plain(url, Duration.ofSeconds(30))) {
            var reply = member.call(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .build())
                    .join();
            var response = (RangeResponse)
                    assertInstanceOf(V3Channel.Reply.Response.class, reply).message();
            return response.getKvsList().stream().findFirst();
        }
    }
}
