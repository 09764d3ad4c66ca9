package io.muster.bench.overload;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.Latencies;
import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The benchmark `./muster bench overload`: the latency of normal clients while others flood the same member. It
/// also checks that no write is lost.
///
/// The flood is a process of its own on the same machine.
public final class OverloadBench {
    private static final int WARM_UP_CLIENTS = 100;
    private static final Duration START_POLL = Duration.ofMillis(100);
    private static final String DISCOVERY_ONLY = "--discovery-only";
    private static final String LIMIT_ONLY = "--limit-only";

    private final PrintStream out;

    private OverloadBench(PrintStream out) {
        this.out = out;
    }

    /// The settings of a run.
    ///
    /// @param warmUp the time of normal clients before any measurement, with a few clients of each flood
    /// @param each the length of each flood
    /// @param clients the number of clients of each flood
    /// @param nice the nice value of the floods; at a low priority, other busy processes starve them
    /// @param serverFlags further flags for the server
    public record Plan(
            Duration warmUp,
            Duration each,
            Map<FloodKind, Integer> clients,
            int nice,
            List<String> serverFlags,
            Path directory) {
        public Plan {
            clients = Map.copyOf(clients);
            serverFlags = List.copyOf(serverFlags);
        }
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        try {
            BenchOptions options = new BenchOptions(
                    args,
                    "--seconds=N",
                    "--connections=N",
                    "--bodies=N",
                    "--slow-heads=N",
                    "--watches=N",
                    "--large-values=N",
                    "--named=N",
                    BenchOptions.DIRECTORY,
                    LIMIT_ONLY,
                    DISCOVERY_ONLY);
            Plan plan = plan(options);
            boolean all = !options.isSet(DISCOVERY_ONLY) && !options.isSet(LIMIT_ONLY);
            if (all) {
                run(plan, System.out);
            }
            if (all || options.isSet(LIMIT_ONLY)) {
                LimitTrial.run(plan, (int) options.number("--named", 300, 1, 10_000), System.out);
            }
            if (all || options.isSet(DISCOVERY_ONLY)) {
                DiscoveryOverload.run(plan.each(), plan.directory(), System.out);
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    /// Runs the benchmark, and prints the results.
    ///
    /// @throws IllegalStateException when a request of a normal client fails or is lost
    public static void run(Plan plan, PrintStream out) throws IOException, InterruptedException {
        new OverloadBench(out).run(plan);
    }

    private void run(Plan plan) throws IOException, InterruptedException {
        Files.createDirectories(plan.directory());
        Path data = Files.createTempDirectory(plan.directory(), "overload-");
        List<String> program = new ArrayList<>(
                List.of(Image.current().program("keyspace-server").toString()));
        program.addAll(plan.serverFlags());
        try (StaticCluster cluster = StaticCluster.start(program, data, 1)) {
            URI server = URI.create(cluster.clientUrl(0));
            try (NormalClients normal = new NormalClients(server)) {
                warmUp(plan, server, normal);
                Latencies quiet = normal.work(plan.each());
                out.println("quiet: " + quiet);
                for (FloodKind kind : FloodKind.values()) {
                    flood(plan, kind, server, normal, quiet);
                }
                out.println(normal.writes() + " writes of normal clients, each acknowledged and read again");
                out.println("refused, by limit: "
                        + cluster.client(0)
                                .get("/metrics")
                                .body()
                                .lines()
                                .filter(line -> line.startsWith("muster_limit_refused_total{"))
                                .map(line -> line.substring("muster_limit_refused_total{limit=".length()))
                                .collect(Collectors.joining(" ")));
            }
        } finally {
            Directories.delete(data);
        }
    }

    // A server that has run for a day has seen some of each kind. The flood must not measure its compilers.
    private static void warmUp(Plan plan, URI server, NormalClients normal) throws IOException, InterruptedException {
        for (FloodKind kind : FloodKind.values()) {
            int few = Math.min(WARM_UP_CLIENTS, plan.clients().getOrDefault(kind, 0));
            if (few == 0) {
                continue;
            }
            try (FloodProcess flood = FloodProcess.start(server, kind, few, plan.nice())) {
                var _ = normal.work(plan.warmUp().dividedBy(FloodKind.values().length));
                var _ = flood.end();
            }
        }
    }

    private void flood(Plan plan, FloodKind kind, URI server, NormalClients normal, Latencies quiet)
            throws IOException, InterruptedException {
        int clients = plan.clients().getOrDefault(kind, 0);
        if (clients == 0) {
            return;
        }
        try (FloodProcess flood = FloodProcess.start(server, kind, clients, plan.nice())) {
            while (flood.isStarting()) {
                var _ = normal.work(START_POLL);
            }
            Latencies latencies = normal.work(plan.each());
            double ratio = (double) latencies.percentile(99).toNanos()
                    / quiet.percentile(99).toNanos();
            out.printf("%d × %s (%s): %s, p99 %.1f× quiet%n", clients, kind.word(), flood.end(), latencies, ratio);
        }
    }

    private static Plan plan(BenchOptions options) {
        Map<FloodKind, Integer> clients = Map.of(
                FloodKind.CONNECTIONS, options.number("--connections", 25_000),
                FloodKind.BODIES, options.number("--bodies", 16),
                FloodKind.SLOW_HEADS, options.number("--slow-heads", 2_000),
                FloodKind.WATCHES, options.number("--watches", 30_000),
                FloodKind.LARGE_VALUES, options.number("--large-values", 16));
        Duration each = Duration.ofSeconds(options.number("--seconds", 60));
        return new Plan(each, each, clients, FloodProcess.LOWEST_PRIORITY, List.of(), options.directory());
    }
}
