package io.muster.bench.felt;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The benchmark `./muster bench felt`: latency, startup, memory and throughput, compared with etcd.
public final class FeltBench {
    private static final List<Trial> TRIALS = List.of(
            new WatchTrial(),
            new FreshTrial(),
            new EtcdctlTrial(),
            new RecoveryTrial(),
            new TlsTrial(),
            new LoadTrial());

    private FeltBench() {}

    public static void main(String[] args) throws IOException {
        try {
            BenchOptions options = new BenchOptions(args, "--rows=NAME,...", "--image=FOLDER", BenchOptions.DIRECTORY);
            Set<Row> rows = Row.named(options.list(
                    "--rows", Arrays.stream(Row.values()).map(Row::word).toList()));
            Image image = options.text("--image")
                    .map(folder -> new Image(Path.of(folder).toAbsolutePath()))
                    .orElseGet(Image::current);
            run(System.out, image, rows, options.directory());
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void run(PrintStream out, Image image, Set<Row> rows, Path directory) throws IOException {
        Files.createDirectories(directory);
        Path data = Files.createTempDirectory(directory, "felt-");
        try {
            // What else runs here disturbs both servers, but not equally.
            OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
            out.printf(
                    Locale.ROOT,
                    "file system %s, %d processors, initial load average %.1f%n",
                    Directories.diskType(data),
                    system.getAvailableProcessors(),
                    system.getSystemLoadAverage());
            if (!image.startsFast()) {
                out.println("programs in " + image.home() + " start slowly because the modification times of their jars"
                        + " have changed; copy a distribution with cp -a");
            }
            Map<String, List<String>> servers = servers(image);
            Results results = new Results(List.copyOf(servers.keySet()));
            if (results.peers().size() == 1) {
                out.println("no etcd with a v2 API on the PATH (Debian: apt-get install etcd-server): no ratios");
            }
            measure(out, new Stage(image, servers, data, rows, results));
            ImageSizes.print(image, out);
        } finally {
            Directories.delete(data);
        }
    }

    private static Map<String, List<String>> servers(Image image) {
        Map<String, List<String>> servers = new LinkedHashMap<>();
        servers.put("muster", List.of(image.program("keyspace-server").toString()));
        RealEtcd.find().ifPresent(real -> servers.put("etcd " + real.version(), real.command()));
        return servers;
    }

    // Each row is printed as soon as it is known.
    private static void measure(PrintStream out, Stage stage) throws IOException {
        out.println(stage.results().head());
        Set<Row> left = EnumSet.copyOf(stage.wanted());
        for (Trial trial : TRIALS) {
            trial.run(stage);
            List<Row> measured = left.stream().filter(stage.results()::has).toList();
            measured.forEach(row -> out.println(stage.results().line(row)));
            measured.forEach(left::remove);
        }
    }
}
