package io.muster.bench.v3;

import io.muster.bench.ProcessStats;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The average member of a new cluster that has a few keys and no clients.
final class RestTrial implements V3Trial {
    private static final Row CPU = Row.lower("rest-cpu", "idle member: CPU time per minute, ms");
    private static final Row SWITCHES = Row.lower("rest-ctx", "  context switches/s");
    private static final Row MEMORY = Row.lower("rest-memory", "  private memory, MB");

    @Override
    public List<Row> rows() {
        return List.of(CPU, SWITCHES, MEMORY);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 30, 1, 3600));
        stage.alternate(stage.rounds(1), (peer, server, folder) -> {
            stage.progress(peer + ": measuring an idle cluster");
            try (StaticCluster cluster = Clusters.start(stage, peer, server, folder)) {
                new KeySet(100, 256).fill(cluster.clientUrl(cluster.leader()), _ -> {});
                LockSupport.parkNanos(warmUp.toNanos());
                measure(stage, peer, cluster);
            }
        });
    }

    private static void measure(Stage stage, String peer, StaticCluster cluster) throws IOException {
        int members = cluster.size();
        ContextSwitches[] before = new ContextSwitches[members];
        for (int i = 0; i < members; i++) {
            before[i] = ContextSwitches.of(cluster.process(i).pid());
        }
        Duration cpuBefore = cluster.processorTime();
        long start = System.nanoTime();
        LockSupport.parkNanos(stage.roundLength(60).toNanos());
        double memberSeconds = members * WorkloadRun.millisSince(start) / 1000;
        Duration cpu = cluster.processorTime().minus(cpuBefore);
        double switches = 0;
        double bytes = 0;
        for (int i = 0; i < members; i++) {
            long pid = cluster.process(i).pid();
            switches += (double) ContextSwitches.of(pid).since(before[i]);
            bytes += (double) ProcessStats.anonymousBytes(pid);
        }
        stage.results().add(CPU, peer, cpu.toNanos() / 1e6 / memberSeconds * 60);
        stage.results().add(SWITCHES, peer, switches / memberSeconds);
        stage.results().add(MEMORY, peer, bytes / members / 1e6);
    }
}
