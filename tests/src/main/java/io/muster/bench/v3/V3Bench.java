package io.muster.bench.v3;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Figures;
import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// v3 puts a second with three members, compared with real etcd. Both get the same clients, file system and warm-up,
/// with requests to the leader, and alternate within each round.
public final class V3Bench {
    private static final int CLIENTS = 64;

    private V3Bench() {}

    public static void main(String[] args) throws IOException {
        try {
            run(
                    System.out,
                    new BenchOptions(args, "--rounds=N", "--seconds=N", "--warm-up=SECONDS", BenchOptions.DIRECTORY));
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void run(PrintStream out, BenchOptions options) throws IOException {
        long rounds = options.number("--rounds", 5, 1, 1000);
        Duration length = Duration.ofSeconds(options.number("--seconds", 5, 1, 3600));
        Duration warmUp = Duration.ofSeconds(options.number("--warm-up", 60, 1, 3600));
        RealEtcd real = RealEtcd.find()
                .orElseThrow(() ->
                        new IllegalStateException("no real etcd on the PATH (Debian: apt-get install etcd-server)"));
        Files.createDirectories(options.directory());
        Path data = Files.createTempDirectory(options.directory(), "v3-");
        List<String> ours = List.of(Image.current().program("keyspace-server").toString());
        try (StaticCluster muster = StaticCluster.start(ours, data.resolve("muster"), 3);
                StaticCluster etcd = StaticCluster.start(real.command(), data.resolve("etcd"), 3);
                PutLoad toMuster = new PutLoad(muster.clientUrl(muster.leader()));
                PutLoad toEtcd = new PutLoad(etcd.clientUrl(etcd.leader()))) {
            out.printf(
                    "file system %s, %d processors; warming up each cluster for %d s%n",
                    Directories.diskType(data), Runtime.getRuntime().availableProcessors(), warmUp.toSeconds());
            toMuster.run(CLIENTS, warmUp);
            toEtcd.run(CLIENTS, warmUp);
            Figures musterPuts = new Figures();
            Figures etcdPuts = new Figures();
            for (int round = 1; round <= rounds; round++) {
                out.printf("round %d of %d%n", round, rounds);
                musterPuts.add(toMuster.run(CLIENTS, length));
                etcdPuts.add(toEtcd.run(CLIENTS, length));
            }
            out.printf(
                    Locale.ROOT,
                    "puts, %d clients  muster %s  etcd %s %s  ratio %.2f%n",
                    CLIENTS,
                    musterPuts,
                    real.version(),
                    etcdPuts,
                    musterPuts.medianPerSecond() / etcdPuts.medianPerSecond());
        } finally {
            Directories.delete(data);
        }
    }
}
