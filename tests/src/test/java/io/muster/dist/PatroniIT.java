package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two Patroni clusters on the same members, one through each API.
@Tag("system")
class PatroniIT {
    private static final String IS_REPLICA = "select pg_is_in_recovery()";

    @Test
    void bothClustersFailOver(@TempDir Path data) throws IOException {
        Prerequisites.root();
        Prerequisites.program("patroni", "patroni");
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> server = List.of(Image.current().program("etcd").toString(), "--compat=3.5");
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
                for (PatroniNode primary : primaries) {
                    assertEquals(Optional.of(""), primary.sql("create table kept as select 42 as n"), primary.name());
                }
                replicas.forEach(replica -> replica.await("select n, pg_is_in_recovery() from kept", "42|t"));
                assertEquals(v3Primary.name(), v3Leader(members.clientUrl(survivor)));

                for (PatroniNode primary : primaries) {
                    primary.close();
                }
                replicas.forEach(replica -> replica.await("select n, pg_is_in_recovery() from kept", "42|f"));
                assertEquals(v3Replica.name(), v3Leader(members.clientUrl(survivor)));
                var v2Leader = members.client(survivor).get("/v2/keys/service/etcd/leader?quorum=true");
                assertEquals(v2Replica.name(), v2Leader.json().at("/node/value").asText());
            }
        }
    }

    private static String hosts(StaticCluster members) {
        return IntStream.range(0, members.size())
                .mapToObj(i -> URI.create(members.clientUrl(i)).getAuthority())
                .collect(Collectors.joining(","));
    }

    private static String v3Leader(String url) {
        try (V3Channel member = V3Channel.plain(url, Duration.ofSeconds(30))) {
            var reply = member.call(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("/service/etcd3/leader"))
                            .build())
                    .join();
            var response = (RangeResponse)
                    assertInstanceOf(V3Channel.Reply.Response.class, reply).message();
            return response.getKvs(0).getValue().toStringUtf8();
        }
    }
}
