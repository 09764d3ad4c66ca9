package io.muster.bench.watch;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The benchmark `./muster bench watches`: the cost of many watches on one member, and the time until the last
/// one gets an event. Real etcd is the comparison. The servers run one after the other.
public final class WatchBench {
    private static final String HEAP = "-Xmx512m";

    // What a member offers.
    private static final List<WatchKind> MEASURED = List.of(WatchKind.POLL, WatchKind.STREAM);

    private final PrintStream out;
    private final Options options;

    /// The command line options.
    ///
    /// @param polls the number of concurrent long polls
    /// @param streams the number of concurrent streams, which follow the polls
    /// @param rounds the number of events for all watches
    /// @param directory the directory for the servers' data
    private record Options(int polls, int streams, int rounds, Path directory) {
        static Options parse(String[] args) {
            BenchOptions given =
                    new BenchOptions(args, "--polls=N", "--streams=N", "--rounds=N", BenchOptions.DIRECTORY);
            return new Options(
                    (int) given.number("--polls", 10_000, 1, Integer.MAX_VALUE),
                    (int) given.number("--streams", 1_000, 1, Integer.MAX_VALUE),
                    (int) given.number("--rounds", 7, 1, Integer.MAX_VALUE),
                    given.directory());
        }
    }

    private WatchBench(PrintStream out, Options options) {
        this.out = out;
        this.options = options;
    }

    public static void main(String[] args) throws IOException {
        try {
            new WatchBench(System.out, Options.parse(args)).run();
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private void run() throws IOException {
        WatchMeasurement.requireFiles(Math.max(options.polls(), options.streams()));
        Files.createDirectories(options.directory());
        Path data = Files.createTempDirectory(options.directory(), "watches-");
        try {
            Map<WatchKind, Map<String, WatchFigures>> table = new LinkedHashMap<>();
            // The launcher replaces the shell, so its pid is that of the server.
            String ours = Image.current().program("keyspace-server").toString();
            measure("muster", List.of("env", "MUSTER_JAVA_OPTS=" + HEAP, ours), data, table);
            Optional<RealEtcd> etcd = RealEtcd.find();
            if (etcd.isPresent()) {
                measure("etcd " + etcd.get().version(), etcd.get().command(), data, table);
            } else {
                out.println("no real etcd with a v2 API on the PATH (Debian: apt-get install etcd-server): no ratios");
            }
            out.printf(
                    "one member each, ours with %s, %d processors%n",
                    HEAP, Runtime.getRuntime().availableProcessors());
            table.forEach((kind, measured) -> new WatchTable(out).print(kind, count(kind), measured));
        } finally {
            Directories.delete(data);
        }
    }

    private void measure(String peer, List<String> program, Path data, Map<WatchKind, Map<String, WatchFigures>> table)
            throws IOException {
        for (WatchKind kind : MEASURED) {
            Path folder = data.resolve(kind.word()).resolve(peer.split(" ", 2)[0]);
            WatchFigures figures = new WatchMeasurement(kind, count(kind), options.rounds()).take(program, folder);
            table.computeIfAbsent(kind, _ -> new LinkedHashMap<>()).put(peer, figures);
        }
    }

    private int count(WatchKind kind) {
        return kind == WatchKind.POLL ? options.polls() : options.streams();
    }
}
