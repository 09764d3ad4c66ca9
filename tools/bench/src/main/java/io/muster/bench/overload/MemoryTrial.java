package io.muster.bench.overload;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.ProcessStats;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The test `./muster bench memory`: members with little memory get every allowed load, in all sizes. It checks
/// that they survive, that all acknowledged writes are there even after a restart, and how much memory they use.
public final class MemoryTrial {
    private static final int MEGABYTE = 1 << 20;
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    private MemoryTrial() {}

    /// The command line options.
    ///
    /// @param megabytes the limit of memory for the process; the heap is a quarter of it, which is a JVM's
    ///     default
    private record Plan(Duration time, int megabytes, int members, int clients, Path directory) {}

    public static void main(String[] args) throws IOException, InterruptedException {
        try {
            run(plan(args), System.out);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void run(Plan plan, PrintStream out) throws IOException, InterruptedException {
        Files.createDirectories(plan.directory());
        Path data = Files.createTempDirectory(plan.directory(), "memory-");
        String heap = "-Xmx" + plan.megabytes() / 4 + "m";
        List<String> program = List.of(
                "env",
                "MUSTER_JAVA_OPTS=" + heap,
                Image.current().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(program, data, plan.members());
                ExecutorService threads = Executors.newFixedThreadPool(plan.clients())) {
            List<AnySizeClient> clients = new ArrayList<>();
            for (int i = 0; i < plan.clients(); i++) {
                clients.add(new AnySizeClient(cluster.client(i % plan.members()), i));
            }
            all(threads, clients, client -> client.work(plan.time()));
            for (AnySizeClient client : clients) {
                out.println(client);
            }
            report(plan, cluster, heap, out);
            for (int i = 0; i < plan.members(); i++) {
                cluster.process(i).kill();
            }
            for (int i = 0; i < plan.members(); i++) {
                cluster.restart(i, Map.of());
            }
            awaitHealthy(cluster);
            all(threads, clients, AnySizeClient::check);
            out.println("killed and restarted: alive, with all acknowledged writes");
            report(plan, cluster, heap, out);
            Directories.delete(data);
        }
    }

    // A small heap that is nearly full loads slowly.
    private static void awaitHealthy(StaticCluster cluster) {
        for (int i = 0; i < cluster.size(); i++) {
            ServerProcess member = cluster.process(i);
            V2Client client = cluster.client(i);
            Eventually.await(member.name() + " to be healthy again", START_LIMIT, () -> {
                member.requireAlive();
                // A member that is short of memory reports that, but still serves.
                return client.get("/v2/keys/?quorum=true").ok();
            });
        }
    }

    private interface Task {
        void run(AnySizeClient client) throws Exception;
    }

    private static void all(ExecutorService threads, List<AnySizeClient> clients, Task task)
            throws InterruptedException {
        List<Future<?>> running = new ArrayList<>();
        for (AnySizeClient client : clients) {
            running.add(threads.submit(() -> {
                task.run(client);
                return null;
            }));
        }
        for (Future<?> each : running) {
            try {
                each.get();
            } catch (ExecutionException e) {
                threads.shutdownNow();
                throw new IllegalStateException("a client was not served: " + e.getCause(), e);
            }
        }
    }

    private static void report(Plan plan, StaticCluster cluster, String heap, PrintStream out) throws IOException {
        for (int i = 0; i < plan.members(); i++) {
            ServerProcess member = cluster.process(i);
            member.requireAlive();
            long most = ProcessStats.mostResidentBytes(member.pid()) / MEGABYTE;
            out.println(member.name() + ": alive, took " + most + " MB at most, with " + heap);
            if (most > plan.megabytes()) {
                throw new IllegalStateException(member.name() + " took more than " + plan.megabytes() + " MB");
            }
        }
    }

    private static Plan plan(String[] args) {
        BenchOptions given = new BenchOptions(
                args, "--minutes=N", "--megabytes=N", "--members=N", "--clients=N", BenchOptions.DIRECTORY);
        return new Plan(
                Duration.ofMinutes(given.number("--minutes", 2)),
                given.number("--megabytes", 512),
                given.number("--members", 1),
                given.number("--clients", 8),
                given.directory());
    }
}
