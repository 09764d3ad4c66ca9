package io.muster.bench.fleet;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import io.muster.bench.StaticCluster;
import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.EnginePlanner;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.store.KnownUnits;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/// The benchmark `./muster bench fleet`: how soon a new unit runs in a large fleet, how long the engine
/// needs for all of it, what the machines ask of the keyspace, and how much memory a daemon takes.
public final class FleetBench {
    private static final int FEW = 10;
    private static final int ROUNDS = 9;
    private static final int WRITERS = 8;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    // the daemon of this machine must never get one of them
    private static final String PROGRAM =
            "[Service]\nExecStart=/usr/bin/sleep %d\n\n[X-Fleet]\nMachineMetadata=" + Machines.METADATA + "\n";

    private final PrintStream out;
    private final BenchOptions options;
    private final int size;
    private final int units;

    private FleetBench(PrintStream out, BenchOptions options) {
        this.out = out;
        this.options = options;
        this.size = (int) options.number("--machines", 100, FEW, 10_000);
        this.units = (int) options.number("--units", 500, 1, 100_000);
    }

    public static void main(String[] args) throws IOException {
        // a thousand lines of placements say nothing here
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
        try {
            var options = new BenchOptions(
                    args, "--machines=N", "--units=N", "--seconds=N", "--etcd", BenchOptions.DIRECTORY);
            new FleetBench(System.out, options).run();
            System.exit(0);
        } catch (IllegalArgumentException | IllegalStateException | KeyspaceUnavailable e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private List<String> program() {
        return options.isSet("--etcd")
                ? RealEtcd.find()
                        .orElseThrow(() -> new IllegalArgumentException("no etcd with a v2 API on the PATH"))
                        .command()
                : List.of(Image.current().program("keyspace-server").toString());
    }

    private void run() throws IOException {
        Files.createDirectories(options.directory());
        Path data = Files.createTempDirectory(options.directory(), "fleet-");
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        out.printf(
                Locale.ROOT,
                "%d units, %d processors, initial load average %.1f%n%-66s%10s%n",
                units,
                system.getAvailableProcessors(),
                system.getSystemLoadAverage(),
                "",
                "muster");
        try (StaticCluster keyspace = StaticCluster.start(program(), data, 1);
                Machines machines = new Machines(URI.create(keyspace.clientUrl(0)), data.resolve("units"))) {
            var registry = new Registry(machines.client(), Machines.ROOT);
            var known = new io.muster.fleet.store.Machines(machines.client(), Machines.ROOT);
            join(machines, known, FEW);
            launch(machines, registry);
            row("keyspace requests/s, %d idle machines".formatted(FEW), idle(machines));
            if (size > FEW) {
                join(machines, known, size);
                // the units are the same, so all that comes on top is what the machines need for themselves
                row("keyspace requests/s, %d idle machines".formatted(size), idle(machines));
            }
            row("start latency of a new unit, ms", millis(startTimes(machines, registry)));
            row(
                    "full engine reconciliation, ms",
                    millis(passes(known, new KnownUnits(machines.client(), Machines.ROOT, registry.files(), true))));
            row("RSS of an idle fleetd, MB", megabytes(keyspace.clientUrl(0), data));
        } finally {
            Directories.delete(data);
        }
    }

    private void row(String title, double figure) {
        out.printf(Locale.ROOT, "%-66s%10s%n", title, shown(figure));
    }

    private static String shown(double figure) {
        return String.format(Locale.ROOT, figure < 100 ? "%.1f" : "%,.0f", figure);
    }

    private static UnitFile file(int number) {
        return UnitFile.parse(PROGRAM.formatted(number + 1));
    }

    private static String unit(int number) {
        return "unit%d.service".formatted(number);
    }

    private static double secondsSince(long begun) {
        return (System.nanoTime() - begun) / 1e9;
    }

    /// All that are missing come at once, as after a power failure.
    private void join(Machines machines, io.muster.fleet.store.Machines known, int count) {
        int before = machines.size();
        long begun = System.nanoTime();
        machines.growTo(count);
        Eventually.await(count + " machines to join", LIMIT, () -> known.list().size() == count);
        row("concurrent registration of %d machines, s".formatted(count - before), secondsSince(begun));
    }

    private void launch(Machines machines, Registry registry) {
        long begun = System.nanoTime();
        try (ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
            IntStream.range(0, units).forEach(number -> writers.execute(() -> put(registry, number)));
        }
        Eventually.await("all units to run", LIMIT, () -> IntStream.range(0, units)
                .allMatch(number -> machines.isRunning(unit(number))));
        row("concurrent start of %d units, s".formatted(units), secondsSince(begun));
    }

    /// Again and again, as a person does whose fleetctl is told that the keyspace is too busy.
    private static void put(Registry registry, int number) {
        Eventually.await(unit(number) + " to be written", LIMIT, () -> {
            registry.put(unit(number), file(number), TargetState.LAUNCHED);
            return true;
        });
    }

    private double idle(Machines machines) throws IOException {
        // in this time each unit's state is told once
        int seconds = options.number("--seconds", 24);
        long before = machines.requests();
        pause(Duration.ofSeconds(seconds));
        return (double) (machines.requests() - before) / seconds;
    }

    private static void pause(Duration time) throws IOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private List<Double> startTimes(Machines machines, Registry registry) {
        List<Double> times = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            int number = units + i;
            long begun = System.nanoTime();
            put(registry, number);
            Eventually.await(unit(number) + " to run", LIMIT, () -> machines.isRunning(unit(number)));
            times.add(secondsSince(begun));
        }
        return times;
    }

    private static List<Double> passes(io.muster.fleet.store.Machines machines, KnownUnits units) {
        List<Double> times = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            long begun = System.nanoTime();
            List<Machine> present = machines.list();
            List<ScheduledUnit> all = units.all();
            if (!EnginePlanner.plan(new Cluster(present, all)).tasks().isEmpty()) {
                throw new IllegalStateException("the fleet is not at rest");
            }
            times.add(secondsSince(begun));
        }
        return times;
    }

    /// The median.
    private static double millis(List<Double> seconds) {
        return seconds.stream().sorted().toList().get(seconds.size() / 2) * 1_000;
    }

    private static double megabytes(String keyspace, Path data) throws IOException {
        try (Daemon daemon = new Daemon(keyspace, data)) {
            pause(Daemon.SETTLING);
            return daemon.residentBytes() / 1e6;
        }
    }
}
