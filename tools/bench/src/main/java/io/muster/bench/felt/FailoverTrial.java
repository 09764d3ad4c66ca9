package io.muster.bench.felt;

import io.muster.bench.Recovery;
import io.muster.bench.StaticCluster;
import io.muster.bench.Wrk;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Three members whose leader is killed repeatedly.
final class FailoverTrial implements Trial {
    private static final Row MEDIAN = Row.lower("failover", "leader killed to next acknowledged write, s");
    private static final Row SLOWEST = Row.lower("failover-max", "  slowest, s");
    private static final Duration WARM_UP = Duration.ofSeconds(10);

    @Override
    public List<Row> rows() {
        return List.of(MEDIAN, SLOWEST);
    }

    @Override
    public List<String> options() {
        return List.of("--kills=N");
    }

    @Override
    public void run(Stage stage) throws IOException {
        long kills = stage.options().number("--kills", 10, 1, Integer.MAX_VALUE);
        stage.alternate(1, (peer, server, folder) -> {
            try (StaticCluster cluster = StaticCluster.start(server, folder, 3)) {
                Wrk wrk = new Wrk(folder.resolve("scripts"));
                var _ = wrk.run("write", "", cluster.leaderClient(), 64, 2, WARM_UP);
                double slowest = 0;
                for (int kill = 0; kill < kills; kill++) {
                    double seconds = new Recovery(cluster, wrk).failover().toNanos() / 1e9;
                    stage.results().add(MEDIAN, peer, seconds);
                    slowest = Math.max(slowest, seconds);
                }
                stage.results().add(SLOWEST, peer, slowest);
            }
        });
    }
}
