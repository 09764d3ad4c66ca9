package io.muster.bench.v3;

import io.muster.bench.Latencies;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What the clients of a [FailoverLoad] see while each member restarts in turn, as in an upgrade.
final class RollingTrial implements V3Trial {
    private static final Duration STOP_LIMIT = Duration.ofMinutes(1);
    private static final Row P50 = Row.lower("rolling-p50", "rolling restart at 200 puts/s: p50 latency, ms");
    private static final Row P99 = Row.lower("rolling-p99", "  p99 latency, ms");
    private static final Row SLOWEST = Row.lower("rolling-slowest", "  slowest put, ms");
    private static final Row HEALTHY = Row.lower("rolling-healthy", "  start to healthy, ms");

    @Override
    public List<Row> rows() {
        return List.of(P50, P99, SLOWEST, HEALTHY);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 40, 1, 3600));
        Results results = stage.results();
        stage.alternate(stage.rounds(5), (peer, server, folder) -> {
            try (StaticCluster cluster = Clusters.start(stage, peer, server, folder);
                    FailoverLoad load = new FailoverLoad(cluster, warmUp)) {
                Thread.sleep(warmUp);
                Latencies starts = restartEach(cluster, stage.roundLength(10));
                Latencies puts = load.finish();
                stage.progress(peer + ", rolling restart: " + puts);
                results.add(P50, peer, millis(puts.percentile(50)));
                results.add(P99, peer, millis(puts.percentile(99)));
                results.add(SLOWEST, peer, millis(puts.sorted().getLast()));
                results.add(HEALTHY, peer, millis(starts.percentile(50)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted during the rolling restart", e);
            }
        });
    }

    /// Returns the times from start to healthy.
    private static Latencies restartEach(StaticCluster cluster, Duration pause) throws InterruptedException {
        List<Duration> starts = new ArrayList<>();
        for (int member = 0; member < cluster.size(); member++) {
            cluster.process(member).stop(STOP_LIMIT);
            long start = System.nanoTime();
            cluster.restart(member);
            cluster.awaitHealthy(member);
            starts.add(Duration.ofNanos(System.nanoTime() - start));
            Thread.sleep(pause);
        }
        return Latencies.of(starts);
    }

    private static double millis(Duration time) {
        return time.toNanos() / 1e6;
    }
}
