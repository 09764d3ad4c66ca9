package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster keeps its mode while its members change between this release and the previous one. That release is the
/// distribution in `-Dmuster.previous=DIR`, or else this one.
@Tag("programs")
class ModeUpgradeIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final Image current = Image.current();
    private final Image previous = new Image(
            Path.of(System.getProperty("muster.previous", current.home().toString())));

    @Test
    void clusterOfEtcd2IgnoresMembersWithoutASign() throws IOException {
        try (StaticCluster cluster = StaticCluster.start(program(previous, "etcd2"), directory, 2)) {
            write(cluster.client(0));
            V2Client added = new V2Client("http://127.0.0.1:" + Ports.free());
            try (ServerProcess _ = join(current, added, cluster.clientUrl(0))) {
                assertServes("2.3.8", added);
                replace(cluster, 0, program(current, "etcd"));
                replace(cluster, 1, program(current, "etcd"));
                Eventually.await(
                        "the raise",
                        LIMIT,
                        () -> added.metric("muster_cluster_version") == ClusterRecord.LATEST_VERSION);
                write(added);
                for (V2Client member : List.of(cluster.client(0), cluster.client(1), added)) {
                    assertServes("2.3.8", member);
                }
            }
        }
    }

    @Test
    void dualClusterSurvivesARollbackAndAMemberOfThePreviousRelease() throws IOException {
        // The lowest version whose log has the mode. With frequent snapshots, these have it too.
        List<String> held =
                List.of(current.program("etcd").toString(), "--max-cluster-version=4", "--snapshot-count=2");
        try (StaticCluster cluster = StaticCluster.start(held, directory, 1)) {
            write(cluster.client(0));
            assertServes("3.5.30", cluster.client(0));
            V2Client added = new V2Client("http://127.0.0.1:" + Ports.free());
            try (ServerProcess _ = join(previous, added, cluster.clientUrl(0))) {
                assertHasData(added);
                replace(cluster, 0, List.of(previous.program("etcd").toString(), "--max-cluster-version=4"));
                assertHasData(cluster.client(0));
                write(added);
                replace(cluster, 0, held);
                write(cluster.client(0));
                assertServes("3.5.30", cluster.client(0));
                // Mode 3.5 has another body.
                assertEquals(
                        "{\"health\": \"true\"}",
                        Eventually.await(
                                        "health", LIMIT, () -> cluster.client(0).get("/health"), V2Client.Reply::ok)
                                .body());
            }
        }
    }

    private static List<String> program(Image release, String name) {
        return List.of(release.program(name).toString());
    }

    private static void replace(StaticCluster cluster, int member, List<String> command) {
        cluster.process(member).close();
        cluster.become(command);
        cluster.restart(member);
        cluster.awaitHealthy();
    }

    private ServerProcess join(Image release, V2Client own, String member) {
        String peerUrl = "http://127.0.0.1:" + Ports.free();
        return ServerProcess.start(
                "added",
                directory,
                Map.of(),
                List.of(
                        release.program("etcd").toString(),
                        "--name=added",
                        "--data-dir=" + directory.resolve("added"),
                        "--listen-client-urls=" + own.base(),
                        "--advertise-client-urls=" + own.base(),
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--join=" + member));
    }

    private static void write(V2Client member) {
        Eventually.await(
                "the writes",
                LIMIT,
                () -> member.set("/a", "1").ok()
                        && member.postJson("/v3/kv/put", "{\"key\":\"YQ==\"}").ok());
    }

    private static void assertServes(String version, V2Client member) throws IOException {
        assertHasData(member);
        assertEquals(version, member.get("/version").json().path("etcdserver").asText(), member.base());
    }

    private static void assertHasData(V2Client member) {
        Eventually.await("the v2 key", LIMIT, () -> member.get("/v2/keys/a?quorum=true"), V2Client.Reply::ok);
        V2Client.Reply range = Eventually.await(
                "a v3 read", LIMIT, () -> member.postJson("/v3/kv/range", "{\"key\":\"YQ==\"}"), V2Client.Reply::ok);
        assertTrue(range.json().has("kvs"), range.body());
    }
}
