package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import io.muster.bench.StaticCluster;
import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The switch from the original etcd with `etcdctl follow` on each machine.
@Tag("ci")
class FollowIT {
    private static final int WRITERS_PER_MEMBER = 2;
    private static final int ACKNOWLEDGED_BEFORE_THE_SWITCH = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void nothingAcknowledgedIsMissingAfterAFollowedClusterStops() throws IOException {
        RealEtcd etcd = Tool.requireEtcd();
        List<ServerProcess> followers = new ArrayList<>();
        try (StaticCluster cluster = StaticCluster.start(etcd.command(), directory, 3)) {
            assertTrue(cluster.client(0).set("/_hidden/key", "x").ok());
            WriteLoad load = WriteLoad.start(cluster, WRITERS_PER_MEMBER);
            for (int member = 0; member < cluster.size(); member++) {
                followers.add(follow(cluster, member));
            }
            for (ServerProcess follower : followers) {
                Eventually.await("a comparison with the server", PATIENCE, () -> follower.output()
                        .contains("verified: "));
            }
            load.await(ACKNOWLEDGED_BEFORE_THE_SWITCH);
            for (int member = 0; member < cluster.size(); member++) {
                cluster.process(member).kill();
            }
            load.stop();
            for (ServerProcess follower : followers) {
                assertEquals(0, follower.exitCode(PATIENCE), follower::output);
                assertTrue(follower.output().contains("took over "), follower::output);
            }

            cluster.become(List.of(Image.current().program("etcd").toString()));
            for (int member = 0; member < cluster.size(); member++) {
                cluster.restart(member);
            }
            cluster.awaitHealthy();
            for (int member = 0; member < cluster.size(); member++) {
                load.assertAllThere(cluster.client(member));
            }
            assertEquals(200, cluster.client(2).get("/v2/keys/_hidden/key").status());
        } finally {
            followers.forEach(ServerProcess::close);
        }
    }

    private ServerProcess follow(StaticCluster cluster, int member) {
        return ServerProcess.start(
                "follow" + member,
                directory,
                Map.of(),
                List.of(
                        Image.current().program("etcdctl").toString(),
                        "--endpoints",
                        cluster.clientUrl(member),
                        "follow",
                        "--data-dir",
                        directory.resolve("member" + member).toString()));
    }
}
