package io.muster.bench;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// The measurements of [OperationBench] for one peer.
final class OperationMeasurements {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Duration SLICE = Duration.ofSeconds(5);
    private static final int CLIENTS = 64;
    private static final int THREADS = 2;
    private static final String MARK = "/mark";

    private final List<String> program;
    private final Path data;
    private final OperationBench.Options options;
    private final Wrk wrk;

    /// The measured figures.
    enum Figure {
        FAILOVER("kill -9 of the leader to the next acknowledged write, median (highest)"),
        CPU("processor time of three members a write, 64 clients"),
        RESTART("restart of all members, until each answers"),
        CATCH_UP("catch-up of a member that was down"),
        MEMORY("memory of the leader with many keys of 1 KB, resident"),
        SNAPSHOT_P99("p99 of writes beside snapshots of those keys, 64 clients");

        private final String title;

        Figure(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    /// @param program the executable and its own flags
    /// @param data the directory for data and logs
    OperationMeasurements(List<String> program, Path data, OperationBench.Options options) {
        this.program = program;
        this.data = data;
        this.options = options;
        this.wrk = new Wrk(data.resolve("scripts"));
    }

    /// Takes all measurements, one after the other.
    void run(BiConsumer<Figure, String> report) throws IOException {
        try (StaticCluster cluster = StaticCluster.start(program, data.resolve("small"), 3)) {
            wrk.run("write", "", cluster.leaderClient(), CLIENTS, THREADS, SLICE);
            report.accept(Figure.CPU, processorPerWrite(cluster));
            report.accept(Figure.FAILOVER, failover(cluster));
            Recovery recovery = new Recovery(cluster, wrk);
            recovery.writeUntil(options.writes());
            report.accept(Figure.RESTART, seconds(recovery.restart()));
            report.accept(Figure.CATCH_UP, seconds(recovery.catchUp(options.writes() / 2)));
        }
        List<String> oftenSnapshotted = new ArrayList<>(program);
        oftenSnapshotted.add("--snapshot-count=10000");
        try (StaticCluster cluster = StaticCluster.start(oftenSnapshotted, data.resolve("large"), 3)) {
            new Keys("/fill", options.keys(), 1024).write(cluster.leaderClient());
            long pid = cluster.process(cluster.leader()).pid();
            report.accept(Figure.MEMORY, ProcessStats.residentBytes(pid) / (1 << 20) + " MB");
            Wrk.Figure beside = wrk.run("write", "", cluster.leaderClient(), CLIENTS, THREADS, SLICE.multipliedBy(4));
            report.accept(
                    Figure.SNAPSHOT_P99,
                    String.format(Locale.ROOT, "%.1f ms at %.0f/s", beside.p99().toNanos() / 1e6, beside.perSecond()));
        }
    }

    private String processorPerWrite(StaticCluster cluster) {
        Duration before = cluster.processorTime();
        Wrk.Figure figure = wrk.run("write", "", cluster.leaderClient(), CLIENTS, THREADS, SLICE);
        Duration used = cluster.processorTime().minus(before);
        double writes = figure.perSecond() * SLICE.toSeconds();
        return String.format(Locale.ROOT, "%.0f µs", used.toNanos() / 1e3 / writes);
    }

    private String failover(StaticCluster cluster) {
        List<Duration> missed = new ArrayList<>();
        for (int kill = 0; kill < options.kills(); kill++) {
            int leader = cluster.leader();
            long start = System.nanoTime();
            cluster.process(leader).kill();
            missed.add(Duration.ofNanos(firstWriteWithout(cluster, leader) - start));
            cluster.restart(leader);
            cluster.awaitHealthy();
        }
        List<Duration> sorted = missed.stream().sorted().toList();
        return seconds(sorted.get(sorted.size() / 2)) + " (" + seconds(sorted.getLast()) + ")";
    }

    /// The time of the first acknowledged write, by [System#nanoTime]. A survivor may hold a write for seconds
    /// and then fail it. Each therefore gets new writes all the time, without waiting for earlier answers.
    private static long firstWriteWithout(StaticCluster cluster, int dead) {
        List<V2Client> survivors = IntStream.range(0, cluster.size())
                .filter(member -> member != dead)
                .mapToObj(cluster::client)
                .toList();
        CompletableFuture<Long> first = new CompletableFuture<>();
        Eventually.await("a write after the leader's death", LIMIT, () -> {
            survivors.forEach(survivor -> Thread.startVirtualThread(() -> {
                try {
                    if (survivor.set(MARK, "x").ok()) {
                        first.complete(System.nanoTime());
                    }
                } catch (IOException e) {
                    // This write failed; another one is on its way.
                }
            }));
            return first.isDone();
        });
        return first.join();
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.2f s", duration.toNanos() / 1e9);
    }
}
