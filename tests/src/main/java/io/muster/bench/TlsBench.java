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

/// The benchmark `./muster bench tls`: the cost of TLS for clients and between members, compared with real etcd.
///
/// Three members run without TLS, then three with TLS on both ports. All use one certificate with an elliptic
/// curve. The load is writes and local reads on persistent connections, and requests for the version on new
/// connections, where the handshake dominates.
public final class TlsBench {
    private static final int SIZE = 3;
    private static final int THREADS = 1;
    private static final int CLIENTS = 64;
    private static final int NEWCOMERS = 8;
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final List<String> KINDS = List.of("write", "read", "handshake");

    private final PrintStream out;
    private final Path data;
    private final Duration length;
    private final int rounds;
    private final Wrk wrk;

    private TlsBench(PrintStream out, Path data, Duration length, int rounds) {
        this.out = out;
        this.data = data;
        this.length = length;
        this.rounds = rounds;
        this.wrk = new Wrk(data.resolve("scripts"));
    }

    public static void main(String[] args) throws IOException {
        try {
            BenchOptions options = new BenchOptions(args, "--rounds=N", "--seconds=N", BenchOptions.DIRECTORY);
            Path directory = options.directory();
            Files.createDirectories(directory);
            Path data = Files.createTempDirectory(directory, "tls-");
            try {
                Duration length = Duration.ofSeconds(options.number("--seconds", 5));
                new TlsBench(System.out, data, length, options.number("--rounds", 3)).run();
            } finally {
                Directories.delete(data);
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private void run() {
        Certificate.make(data);
        measure("muster", List.of(Image.current().program("keyspace-server").toString()));
        Optional<RealEtcd> etcd = RealEtcd.find();
        if (etcd.isPresent()) {
            measure("etcd " + etcd.get().version(), etcd.get().command());
        } else {
            out.println("no real etcd with a v2 API on the PATH (Debian: apt-get install etcd-server): no comparison");
        }
    }

    private void measure(String peer, List<String> program) {
        Path folder = data.resolve(peer.split(" ", 2)[0]);
        Map<String, Figures> plain;
        try (StaticCluster cluster = StaticCluster.start(program, folder.resolve("plain"), SIZE)) {
            plain = figures(new V2Client(cluster.clientUrl(cluster.leader())), cluster);
        }
        Map<String, Figures> secured;
        try (StaticCluster cluster = StaticCluster.startSecured(program, folder.resolve("tls"), data, SIZE)) {
            secured = figures(new V2Client(cluster.securedUrl(cluster.leader())), cluster);
        }
        for (String kind : KINDS) {
            Figures without = plain.getOrDefault(kind, new Figures());
            Figures with = secured.getOrDefault(kind, new Figures());
            out.printf(
                    Locale.ROOT,
                    "%-12s %-9s plain %s  tls %s  ratio %.2f%n",
                    peer,
                    kind,
                    without,
                    with,
                    with.medianPerSecond() / without.medianPerSecond());
        }
    }

    private Map<String, Figures> figures(V2Client leader, StaticCluster cluster) {
        Keys.OF_WRK.write(cluster.leaderClient());
        for (String kind : KINDS) {
            var _ = wrk.run(kind, "", leader, clients(kind), THREADS, WARM_UP);
        }
        Map<String, Figures> figures = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (String kind : KINDS) {
                figures.computeIfAbsent(kind, _ -> new Figures())
                        .add(wrk.run(kind, "", leader, clients(kind), THREADS, length));
            }
        }
        return figures;
    }

    private static int clients(String kind) {
        return kind.equals("handshake") ? NEWCOMERS : CLIENTS;
    }
}
