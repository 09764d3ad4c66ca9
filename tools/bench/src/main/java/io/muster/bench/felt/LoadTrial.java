package io.muster.bench.felt;

import io.muster.bench.AlternatingLoad;
import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.bench.Wrk;
import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Load on the leaders of two clusters in turn, while the other cluster is idle.
public final class LoadTrial implements Trial {
    private static final Duration TRIAL = Duration.ofSeconds(1);
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final Duration WRITE_WARM_UP = Duration.ofSeconds(20);
    private static final List<String> OPTIONS = List.of("--rounds=N", "--seconds=N");
    private static final List<String> KINDS = List.of("write", "read", "quorum-read");

    private final List<Cell> cells;
    private final List<String> options;
    private final int rounds;
    private final int seconds;

    /// One load, and the rows that it gives.
    private record Cell(
            String kind,
            int clients,
            Row rate,
            @Nullable Row p99,
            @Nullable Row cpu) {
        static Cell of(String kind, String word, String title, int clients) {
            String whole = title + "/s, " + clients + (clients == 1 ? " client" : " clients");
            return new Cell(kind, clients, Row.higher(word + "-" + clients, whole), null, null);
        }

        Cell with(Row p99, @Nullable Row cpu) {
            return new Cell(kind, clients, rate, p99, cpu);
        }

        Stream<Row> rows() {
            return Stream.of(rate, p99, cpu).filter(Objects::nonNull);
        }
    }

    private LoadTrial(Stream<Cell> cells) {
        this(cells, OPTIONS, 5, 2);
    }

    private LoadTrial(Stream<Cell> cells, List<String> options, int rounds, int seconds) {
        this.cells = cells.toList();
        this.options = options;
        this.rounds = rounds;
        this.seconds = seconds;
    }

    static LoadTrial throughput() {
        Stream<Cell> cells = KINDS.stream()
                .flatMap(kind -> Stream.of(1, 16, 64, 256)
                        .map(clients -> Cell.of(kind, kind + "s", kind.replace('-', ' ') + "s", clients)))
                .map(cell -> cell.with(Row.lower(cell.rate().word() + "-p99", "  p99 latency, ms"), null));
        return new LoadTrial(cells, List.of("--rounds=N", "--seconds=N", "--kinds=" + String.join(",", KINDS)), 3, 5);
    }

    static LoadTrial writesAndReads() {
        Row p99 = Row.lower("writes-p99", "p99 write latency, 256 clients, ms");
        return new LoadTrial(Stream.concat(
                Stream.of(1, 16, 64, 256)
                        .map(clients -> Cell.of("write", "writes", "writes", clients))
                        .map(cell -> cell.clients() == 256 ? cell.with(p99, null) : cell),
                Stream.of(1, 16, 64, 256).map(clients -> Cell.of("read", "reads", "local reads", clients))));
    }

    /// The v2 rows of `./muster bench v3`.
    public static LoadTrial v2Writes() {
        return new LoadTrial(Stream.of(1, 64, 256)
                .map(clients -> Cell.of("write", "v2-writes", "v2 writes", clients))
                .map(cell -> cell.with(
                        Row.lower(cell.rate().word() + "-p99", "  p99 latency, ms"),
                        Row.lower(cell.rate().word() + "-cpu", "  server CPU per request, us"))));
    }

    @Override
    public List<Row> rows() {
        return cells.stream().flatMap(Cell::rows).toList();
    }

    @Override
    public List<String> options() {
        return options;
    }

    @Override
    public void run(Stage stage) throws IOException {
        List<String> kinds = stage.options().list("--kinds", KINDS);
        for (String kind : kinds) {
            if (!KINDS.contains(kind)) {
                throw new IllegalArgumentException("unknown kind " + kind + "; there are " + String.join(", ", KINDS));
            }
        }
        List<Cell> wanted = cells.stream()
                .filter(cell -> kinds.contains(cell.kind()) && cell.rows().anyMatch(stage::wants))
                .toList();
        if (wanted.isEmpty()) {
            throw new IllegalArgumentException("--kinds and --rows have no row in common");
        }
        Path folder = Files.createDirectory(stage.data().resolve("load"));
        AlternatingLoad load = new AlternatingLoad(
                new Wrk(folder.resolve("scripts")), stage.rounds(rounds), stage.roundLength(seconds), TRIAL, WARM_UP);
        Map<String, StaticCluster> clusters = new LinkedHashMap<>();
        try {
            stage.servers()
                    .forEach((peer, server) -> clusters.put(
                            peer, StaticCluster.start(server, folder.resolve("cluster" + clusters.size()), 3)));
            measure(wanted, clusters, load, stage.results());
        } finally {
            clusters.values().forEach(StaticCluster::close);
            Directories.delete(folder);
        }
    }

    private static void measure(
            List<Cell> wanted, Map<String, StaticCluster> clusters, AlternatingLoad load, Results results) {
        Set<String> kinds = wanted.stream().map(Cell::kind).collect(Collectors.toSet());
        Map<String, Supplier<V2Client>> leaders = new LinkedHashMap<>();
        clusters.forEach((peer, cluster) -> {
            leaders.put(peer, cluster::leaderClient);
            load.warmUp(cluster.leaderClient(), kinds, WARM_UP);
            if (kinds.contains("write")) {
                // Few clients make many log entries, whose code the JVM would otherwise compile during the rounds.
                for (int clients : List.of(64, 4)) {
                    var _ = load.wrk().run("write", "", cluster.leaderClient(), clients, 1, WRITE_WARM_UP);
                }
            }
        });
        for (Cell cell : wanted) {
            load.measure(cell.kind(), leaders, cell.clients()).forEach((peer, figures) -> {
                results.add(cell.rate(), peer, figures.medianPerSecond());
                if (cell.p99() != null) {
                    results.add(cell.p99(), peer, figures.medianP99().toNanos() / 1e6);
                }
            });
            Row cpu = cell.cpu();
            for (int round = 0; cpu != null && round < load.rounds(); round++) {
                clusters.forEach((peer, cluster) -> results.add(cpu, peer, cpuMicros(cell, cluster, load)));
            }
        }
    }

    private static double cpuMicros(Cell cell, StaticCluster cluster, AlternatingLoad load) {
        V2Client leader = cluster.leaderClient();
        Duration before = cluster.processorTime();
        double requests = load.wrk()
                        .run(cell.kind(), "", leader, cell.clients(), 1, load.length())
                        .perSecond()
                * load.length().toSeconds();
        return cluster.processorTime().minus(before).toNanos() / 1e3 / requests;
    }
}
