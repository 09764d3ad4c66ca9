package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.chaos.V3Load;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing acknowledged is ever lost: SIGKILL of every member in the middle of v2 and v3 load, then a restart.
@Tag("ci")
class KillAllIT {
    private static final int WRITERS_PER_MEMBER = 8;
    private static final int ACKNOWLEDGED_BEFORE_THE_KILL = 2_000;
    private static final int V3_REVISIONS_BEFORE_THE_KILL = 200;

    @TempDir
    private Path directory;

    @Test
    void everyAcknowledgedKeyIsThereAfterAllMembersWereKilled() {
        List<String> program =
                List.of(Image.current().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(program, directory, 3);
                V3Load v3 = V3Load.start(
                        IntStream.range(0, 3).mapToObj(cluster::clientUrl).toList())) {
            v3.awaitRevisions(V3_REVISIONS_BEFORE_THE_KILL);
            WriteLoad load = WriteLoad.start(cluster, WRITERS_PER_MEMBER);
            load.await(ACKNOWLEDGED_BEFORE_THE_KILL);
            for (int member = 0; member < cluster.size(); member++) {
                cluster.process(member).kill();
            }
            load.stop();
            for (int member = 0; member < cluster.size(); member++) {
                cluster.restart(member);
            }
            cluster.awaitHealthy();

            for (int member = 0; member < cluster.size(); member++) {
                load.assertAllThere(cluster.client(member));
            }
            v3.finish();
            assertEquals(List.of(), v3.violations(System.out));
            System.out.println(load.size() + " acknowledged writes survived SIGKILL of all three members");
        }
    }
}
