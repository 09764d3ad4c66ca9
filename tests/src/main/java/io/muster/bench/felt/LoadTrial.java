package io.muster.bench.felt;

import io.muster.bench.AlternatingLoad;
import io.muster.bench.Directories;
import io.muster.bench.Figures;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.bench.Wrk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// Load on the leaders of two clusters in turn, while the other cluster is idle.
final class LoadTrial implements Trial {
    private static final Duration LENGTH = Duration.ofSeconds(2);
    private static final Duration TRIAL = Duration.ofSeconds(1);
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final int ROUNDS = 3;

    /// One load, and the rows that it gives.
    private record Cell(String kind, int clients, Map<Row, ToDoubleFunction<Figures>> rows) {}

    private static final List<Cell> CELLS = List.of(
            new Cell("write", 1, Map.of(Row.WRITES_1, Figures::medianPerSecond)),
            new Cell("write", 16, Map.of(Row.WRITES_16, Figures::medianPerSecond)),
            new Cell("write", 64, Map.of(Row.WRITES_64, Figures::medianPerSecond)),
            new Cell(
                    "write",
                    256,
                    Map.of(Row.WRITES_256, Figures::medianPerSecond, Row.WRITES_P99, LoadTrial::p99Millis)),
            new Cell("read", 1, Map.of(Row.READS_1, Figures::medianPerSecond)),
            new Cell("read", 16, Map.of(Row.READS_16, Figures::medianPerSecond)),
            new Cell("read", 64, Map.of(Row.READS_64, Figures::medianPerSecond)),
            new Cell("read", 256, Map.of(Row.READS_256, Figures::medianPerSecond)));

    @Override
    public void run(Stage stage) throws IOException {
        List<Cell> wanted = CELLS.stream()
                .filter(cell -> cell.rows().keySet().stream().anyMatch(stage::wants))
                .toList();
        if (wanted.isEmpty()) {
            return;
        }
        Path folder = Files.createDirectory(stage.data().resolve("load"));
        Map<String, StaticCluster> clusters = new LinkedHashMap<>();
        try {
            stage.servers()
                    .forEach((peer, server) -> clusters.put(
                            peer, StaticCluster.start(server, folder.resolve("cluster" + clusters.size()), 3)));
            measure(wanted, clusters, new Wrk(folder.resolve("scripts")), stage.results());
        } finally {
            clusters.values().forEach(StaticCluster::close);
            Directories.delete(folder);
        }
    }

    private static void measure(List<Cell> wanted, Map<String, StaticCluster> clusters, Wrk wrk, Results results) {
        AlternatingLoad load = new AlternatingLoad(wrk, ROUNDS, LENGTH, TRIAL, WARM_UP);
        Set<String> kinds = wanted.stream().map(Cell::kind).collect(Collectors.toSet());
        Map<String, Supplier<V2Client>> leaders = new LinkedHashMap<>();
        clusters.forEach((peer, cluster) -> {
            leaders.put(peer, cluster::leaderClient);
            load.warmUp(cluster.leaderClient(), kinds, WARM_UP);
        });
        for (Cell cell : wanted) {
            load.measure(cell.kind(), leaders, cell.clients()).forEach((peer, figures) -> cell.rows()
                    .forEach((row, figure) -> results.add(row, peer, figure.applyAsDouble(figures))));
        }
    }

    private static double p99Millis(Figures figures) {
        return figures.medianP99().toNanos() / 1e6;
    }
}
