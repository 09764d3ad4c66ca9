package io.muster.dist;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing acknowledged is ever lost: SIGKILL of every member in the middle of a write load, then a restart.
class KillAllIT {
    private static final int WRITERS_PER_MEMBER = 8;
    private static final int ACKNOWLEDGED_BEFORE_THE_KILL = 2_000;

    @TempDir
    private Path directory;

    @Test
    void everyAcknowledgedKeyIsThereAfterAllMembersWereKilled() {
        List<String> program =
                List.of(Image.current().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(program, directory, 3)) {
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
            System.out.println(load.size() + " acknowledged writes survived SIGKILL of all three members");
        }
    }
}
