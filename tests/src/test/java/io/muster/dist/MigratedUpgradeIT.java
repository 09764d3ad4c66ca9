package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rolling upgrade of a cluster that the previous release migrated from etcd. That release is the distribution in
/// `-Dmuster.previous=DIR`, or else this one.
@Tag("programs")
class MigratedUpgradeIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final Image current = Image.current();
    private final Image previous = new Image(
            Path.of(System.getProperty("muster.previous", current.home().toString())));
    private final List<String> keys = new ArrayList<>();
    private boolean v3;

    @Test
    void membersUpgradeAndRollBackOneByOneAndAnotherJoins() throws IOException {
        RealEtcd etcd = Tool.requireEtcd();
        // 0.1.0 has no v3 API.
        Command help = Command.run(directory, previous.program("etcd").toString(), "--help");
        v3 = (help.output() + help.errors()).contains("max-cluster-version");
        try (StaticCluster cluster = StaticCluster.start(v3 ? etcd.withoutV2() : etcd.command(), directory, 3)) {
            write(cluster.client(0));
            for (int member = 0; member < cluster.size(); member++) {
                cluster.process(member).close();
            }
            cluster.become(List.of(previous.program("etcd").toString()));
            for (int member = 0; member < cluster.size(); member++) {
                cluster.restart(member);
            }
            cluster.awaitHealthy();
            write(cluster.client(0));

            replace(cluster, 0, current);
            replace(cluster, 0, previous);
            for (int member = 0; member < cluster.size(); member++) {
                replace(cluster, member, current);
            }
            for (int member = 0; member < cluster.size(); member++) {
                V2Client client = cluster.client(member);
                Eventually.await("the raise on member" + member, LIMIT, () -> client.get("/metrics")
                        .body()
                        .contains("\nmuster_cluster_version " + ClusterRecord.LATEST_VERSION));
                assertHasAllKeys(client);
                Path data = directory.resolve("member" + member);
                assertTrue(Files.exists(data.resolve("member/identity")));
                assertTrue(Files.isRegularFile(data.resolve("before-migration/member/snap/db")));
                assertFalse(Files.exists(data.resolve("muster")));
            }

            V2Client added = new V2Client("http://127.0.0.1:" + Ports.free());
            try (ServerProcess _ = add(cluster, added.base())) {
                Eventually.await("the added member", LIMIT, added::healthy);
                assertHasAllKeys(added);
                assertEquals(
                        cluster.client(0).get("/version").body(),
                        added.get("/version").body());
                assertEquals(v3 ? 404 : 200, added.get("/v2/keys/").status());
            }
        }
    }

    private void replace(StaticCluster cluster, int member, Image release) {
        cluster.process(member).close();
        write(cluster.client((member + 1) % cluster.size()));
        cluster.become(List.of(release.program("etcd").toString()));
        cluster.restart(member);
        cluster.awaitHealthy();
        assertHasAllKeys(cluster.client(member));
    }

    // As etcd's runbook does it, without a flag of Muster.
    private ServerProcess add(StaticCluster cluster, String clientUrl) {
        String peerUrl = "http://127.0.0.1:" + Ports.free();
        List<String> command = List.of(
                current.program("etcdctl").toString(),
                "--endpoints=" + cluster.clientUrl(0),
                "member",
                "add",
                "added",
                v3 ? "--peer-urls=" + peerUrl : peerUrl);
        Command printed = Eventually.await(
                "member add",
                LIMIT,
                () -> Command.run(directory, Map.of("ETCDCTL_API", v3 ? "3" : "2"), command),
                result -> result.exitCode() == 0);
        return ServerProcess.start(
                "added",
                directory,
                Map.of(),
                List.of(
                        current.program("etcd").toString(),
                        "--name=added",
                        "--data-dir=" + directory.resolve("added"),
                        "--listen-client-urls=" + clientUrl,
                        "--advertise-client-urls=" + clientUrl,
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster-state=existing",
                        "--initial-cluster="
                                + printed.output().replaceAll("(?s).*ETCD_INITIAL_CLUSTER=\"([^\"]+)\".*", "$1")));
    }

    private void write(V2Client client) {
        String key = "key" + keys.size();
        String put = "{\"key\":\"%1$s\",\"value\":\"%1$s\"}".formatted(base64(key));
        Eventually.await(
                "the write of " + key,
                LIMIT,
                () -> v3 ? client.postJson("/v3/kv/put", put) : client.set("/" + key, key),
                V2Client.Reply::ok);
        keys.add(key);
    }

    private void assertHasAllKeys(V2Client client) {
        for (String key : keys) {
            V2Client.Reply reply = Eventually.await(
                    "a read of " + key,
                    LIMIT,
                    () -> v3
                            ? client.postJson("/v3/kv/range", "{\"key\":\"" + base64(key) + "\"}")
                            : client.get("/v2/keys/" + key + "?quorum=true"),
                    V2Client.Reply::ok);
            assertEquals(
                    v3 ? base64(key) : key,
                    reply.json().at(v3 ? "/kvs/0/value" : "/node/value").asText());
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
