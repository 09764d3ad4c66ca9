package io.muster.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The benchmark `./muster bench`: writes and reads a second with three members, compared with real etcd.
///
/// Both get the same load generator, file system and warm-up, with requests to the leader. They alternate within
/// each round, so that other load on the machine affects both.
public final class Bench {
    private static final List<Integer> CLIENTS = List.of(1, 16, 64, 256);
    private static final Duration WARM_UP = Duration.ofSeconds(10);

    // A single client sends so few requests that the JVM needs this long to compile their code.
    private static final Duration LONE_WARM_UP = Duration.ofSeconds(20);

    private final PrintStream out;
    private final AlternatingLoad load;
    private final Options options;
    private final Map<String, StaticCluster> peers = new LinkedHashMap<>();

    /// @param rounds the number of measurements of each cell
    /// @param seconds the length of each measurement
    /// @param kinds the measured operations: `write`, `read`, `quorum-read`
    record Options(int rounds, int seconds, List<String> kinds, Path directory) {
        static Options parse(String[] args) {
            BenchOptions given = new BenchOptions(
                    args, "--rounds=N", "--seconds=N", "--kinds=write,read,quorum-read", BenchOptions.DIRECTORY);
            return new Options(
                    given.number("--rounds", 3),
                    given.number("--seconds", 5),
                    given.list("--kinds", List.of("write", "read", "quorum-read")),
                    given.directory());
        }
    }

    private Bench(PrintStream out, Options options) {
        this.out = out;
        this.options = options;
        Duration length = Duration.ofSeconds(options.seconds());
        this.load = new AlternatingLoad(
                new Wrk(options.directory().resolve("scripts")), options.rounds(), length, length, LONE_WARM_UP);
    }

    public static void main(String[] args) throws IOException {
        try {
            new Bench(System.out, Options.parse(args)).run();
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private void run() throws IOException {
        Files.createDirectories(options.directory());
        Path data = Files.createTempDirectory(options.directory(), "run-");
        String fileSystem = Directories.diskType(data);
        try {
            startPeers(data);
            out.printf(
                    "file system %s, %d processors%n",
                    fileSystem, Runtime.getRuntime().availableProcessors());
            peers.values().forEach(this::warmUp);
            options.kinds().forEach(this::measure);
        } finally {
            peers.values().forEach(StaticCluster::close);
            Directories.delete(data);
        }
    }

    private void startPeers(Path data) {
        List<String> ours = List.of(Image.current().program("keyspace-server").toString());
        peers.put("muster", StaticCluster.start(ours, data.resolve("muster"), 3));
        Optional<RealEtcd> etcd = RealEtcd.find();
        if (etcd.isPresent()) {
            RealEtcd real = etcd.get();
            peers.put("etcd " + real.version(), StaticCluster.start(real.command(), data.resolve("etcd"), 3));
        } else {
            out.println("no real etcd with a v2 API on the PATH (Debian: apt-get install etcd-server): no ratios");
        }
    }

    private void warmUp(StaticCluster peer) {
        V2Client leader = peer.leaderClient();
        load.warmUp(leader, List.of("write", "read"), WARM_UP);
    }

    private void measure(String kind) {
        out.printf("%n%ss, median (lowest–highest) of %d × %d s%n", kind, options.rounds(), options.seconds());
        Map<String, Supplier<V2Client>> leaders = new LinkedHashMap<>();
        peers.forEach((name, peer) -> leaders.put(name, peer::leaderClient));
        for (int clients : CLIENTS) {
            Map<String, Figures> cells = load.measure(kind, leaders, clients);
            StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%4d clients", clients));
            cells.forEach((name, figures) ->
                    line.append("  ").append(name).append(' ').append(figures));
            List<Figures> both = List.copyOf(cells.values());
            if (both.size() == 2) {
                double ratio =
                        both.getFirst().medianPerSecond() / both.getLast().medianPerSecond();
                line.append(String.format(Locale.ROOT, "  ratio %.2f", ratio));
            }
            out.println(line);
        }
    }
}
