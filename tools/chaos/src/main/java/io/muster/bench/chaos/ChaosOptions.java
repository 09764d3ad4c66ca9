package io.muster.bench.chaos;

import io.muster.bench.BenchOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/// The command line options.
///
/// @param length the time for faults; each kind occurs once, even if that takes longer
/// @param only the kinds of faults; empty for all
/// @param killAll the number of times to kill all members at once; 0 for a run with all other kinds of faults
/// @param loopback whether to use no namespaces, even if they are possible
/// @param data the directory for data and logs of the members
/// @param recipes whether the clients use locks, elections and queues by `etcdctl` instead of single keys
/// @param light whether the clients run at full speed only around the start of each fault; for recipes, whether
///     there are fewer locks
/// @param plants planted bugs, for which the run must end with 1
record ChaosOptions(
        long seed,
        Duration length,
        int members,
        int killAll,
        Set<String> only,
        boolean loopback,
        Path data,
        boolean recipes,
        boolean light,
        Set<PlantedBug> plants) {
    // This directory survives a reboot, so it is on a disk.
    private static final Path DISK = Path.of("/var/tmp");

    ChaosOptions {
        only = Set.copyOf(only);
        plants = Set.copyOf(plants);
    }

    /// Whether the run includes a fault.
    boolean wants(Fault fault) {
        Fault kind = fault instanceof HistoryFault.Bootstrap ? new OperatorFault.MixedVersions() : fault;
        return only.isEmpty() || only.contains(kind.name());
    }

    boolean plants(PlantedBug bug) {
        return plants.contains(bug);
    }

    /// Parses a command line.
    ///
    /// @throws IllegalArgumentException naming the wrong argument
    static ChaosOptions parse(String[] args) {
        BenchOptions given = new BenchOptions(
                args,
                "--seed=S",
                "--minutes=M",
                "--members=N",
                "--only=FAULT,...",
                "--kill-all=TIMES",
                "--network=namespaces|loopback",
                "--data=DIRECTORY",
                "--recipes",
                "--light",
                "--plant=BUG,...");
        long seed = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
        Path data = Files.isWritable(DISK) ? DISK : Path.of(System.getProperty("java.io.tmpdir"));
        return new ChaosOptions(
                given.number("--seed", seed, Long.MIN_VALUE, Long.MAX_VALUE),
                Duration.ofMinutes(given.number("--minutes", 2, 0, 10_000)),
                (int) given.number("--members", 3, 3, 9),
                (int) given.number("--kill-all", 0, 1, 10_000),
                given.text("--only").map(ChaosOptions::kinds).orElse(Set.of()),
                given.text("--network").map(ChaosOptions::isLoopback).orElse(false),
                given.text("--data").map(path -> Path.of(path).toAbsolutePath()).orElse(data),
                given.isSet("--recipes"),
                given.isSet("--light"),
                given.text("--plant").map(PlantedBug::named).orElse(Set.of()));
    }

    private static Set<String> kinds(String names) {
        Set<String> all = new FaultSchedule(0, _ -> true)
                .round().stream().map(Fault::name).collect(Collectors.toSet());
        Set<String> wanted = Set.of(names.split(","));
        if (!all.containsAll(wanted)) {
            throw new IllegalArgumentException(
                    "--only does not take " + names + "; faults are " + String.join(", ", new TreeSet<>(all)));
        }
        return wanted;
    }

    private static boolean isLoopback(String network) {
        return switch (network) {
            case "loopback" -> true;
            case "namespaces" -> false;
            default -> throw new IllegalArgumentException("--network takes namespaces or loopback, not " + network);
        };
    }
}
