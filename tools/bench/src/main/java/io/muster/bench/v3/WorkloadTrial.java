package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows `load-*`: each [Workload] on three members. And the rows `x10-*`: each on one member, at its normal size
/// and at ten times that. The servers take turns, while the other cluster is idle.
final class WorkloadTrial implements V3Trial {
    private static final List<Workload> WORKLOADS = List.of(
            new ResumedWatches(),
            new MixedSizes(),
            new LargeValueFanOut(),
            new LargeList(),
            new ReadsBesideScans(),
            new LargeDelete(),
            new LeaseExpiry());
    private static final double WARM_UP_SIZE = 0.1;

    /// One workload in one of the two groups of rows.
    private record Cell(Workload workload, boolean tenfold) {
        String name() {
            return figures().getFirst().word();
        }

        List<Row> figures() {
            List<Row> rows = new ArrayList<>();
            for (Row row : workload.rows()) {
                String title = tenfold && rows.isEmpty() ? "10x " + row.title() : row.title();
                rows.add(Row.lower((tenfold ? "x10-" : "load-") + row.word(), title));
            }
            return rows;
        }

        Row base() {
            return Row.lower(name() + "-base", "  the whole work at its normal size, ms");
        }

        Row factor() {
            return Row.lower(name() + "-factor", "  factor between the two");
        }

        Row failed() {
            return Row.lower(name() + "-failed", "  failed requests");
        }

        Row elections() {
            return Row.lower(name() + "-terms", "  elections");
        }

        List<Row> rows() {
            List<Row> rows = new ArrayList<>(figures());
            if (tenfold) {
                rows.addAll(1, List.of(base(), factor()));
            }
            rows.addAll(List.of(failed(), elections()));
            return rows;
        }
    }

    @Override
    public List<Row> rows() {
        return Stream.concat(cells(false), cells(true))
                .flatMap(cell -> cell.rows().stream())
                .toList();
    }

    @Override
    public List<String> options() {
        return List.of(SizedStore.SCALE, "--rounds=N", "--warm-up=SECONDS");
    }

    /// @throws IllegalStateException after all rows, if Muster has not completed a workload
    @Override
    public void run(Stage stage) {
        List<String> incomplete = new ArrayList<>();
        for (boolean tenfold : List.of(false, true)) {
            List<Contender> contenders = stage.servers().keySet().stream()
                    .map(peer -> new Contender(stage, peer, tenfold ? 1 : 3))
                    .toList();
            try {
                for (Cell cell : cells(tenfold).toList()) {
                    if (cell.rows().stream().anyMatch(stage::wants)) {
                        contenders.forEach(contender -> contender.measure(cell));
                        stage.print(cell.rows());
                    }
                }
            } finally {
                contenders.forEach(Contender::stop);
            }
            incomplete.addAll(contenders.getFirst().incomplete);
        }
        if (!incomplete.isEmpty()) {
            throw new IllegalStateException("Muster did not complete " + String.join(", ", incomplete));
        }
    }

    private static Stream<Cell> cells(boolean tenfold) {
        return WORKLOADS.stream().map(workload -> new Cell(workload, tenfold));
    }

    /// One server. Its cluster serves all workloads, unless one fails and may have left work behind.
    private static final class Contender {
        private final Stage stage;
        private final String peer;
        private final int members;
        private final double scale;
        private final int rounds;
        private final Duration warmUp;
        private final List<String> incomplete = new ArrayList<>();
        private @Nullable WorkloadCluster running;

        Contender(Stage stage, String peer, int members) {
            this.stage = stage;
            this.peer = peer;
            this.members = members;
            this.scale = stage.options().number("--scale", 100, 1, 1000) / 100.0;
            this.rounds = stage.rounds(1);
            this.warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 4, 1, 3600));
        }

        void measure(Cell cell) {
            Queue<String> failures = new ConcurrentLinkedQueue<>();
            long start = System.nanoTime();
            try {
                WorkloadCluster cluster = cluster();
                long term = cluster.term();
                try {
                    try (var run = new WorkloadRun(cluster, scale * WARM_UP_SIZE, true, failures::add)) {
                        cell.workload().measure(run);
                    }
                    for (int round = 0; round < rounds; round++) {
                        measureOnce(cell, cluster, failures);
                    }
                    // Followers that still apply the last change would disturb the other server.
                    cluster.settle();
                } finally {
                    // If a member has exited, this throws the better reason.
                    stage.results().add(cell.elections(), peer, (double) (cluster.term() - term));
                }
            } catch (IOException | RuntimeException e) {
                failures.add("the workload was abandoned: " + e);
                incomplete.add(cell.name());
                stop();
            }
            stage.results().add(cell.failed(), peer, failures.size());
            failures.stream()
                    .distinct()
                    .forEach(reason -> stage.progress(peer + " failed in " + cell.name() + ": " + reason));
            stage.progress(
                    cell.name() + " took " + Math.round(WorkloadRun.millisSince(start) / 1000) + " s with " + peer);
        }

        private void measureOnce(Cell cell, WorkloadCluster cluster, Queue<String> failures) throws IOException {
            List<Double> figures = figures(cell, cluster, scale, failures);
            if (cell.tenfold()) {
                double base = figures.getFirst();
                stage.results().add(cell.base(), peer, base);
                figures = figures(cell, cluster, 10 * scale, failures);
                stage.results().add(cell.factor(), peer, figures.getFirst() / base);
            }
            for (int i = 0; i < figures.size(); i++) {
                stage.results().add(cell.figures().get(i), peer, figures.get(i));
            }
        }

        private static List<Double> figures(Cell cell, WorkloadCluster cluster, double size, Queue<String> failures)
                throws IOException {
            try (var run = new WorkloadRun(cluster, size, false, failures::add)) {
                return cell.workload().measure(run);
            }
        }

        private WorkloadCluster cluster() throws IOException {
            if (running == null) {
                Path folder = Files.createTempDirectory(stage.data(), "workloads-");
                running = new WorkloadCluster(stage.servers().getOrDefault(peer, List.of()), folder, members);
                running.warmUp(warmUp);
            }
            return running;
        }

        void stop() {
            if (running != null) {
                running.close();
                running = null;
            }
        }
    }
}
