package io.muster.bench.table;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Runs the trials that a command line selects, and prints their rows.
public record Table(List<Trial> trials) {
    private static final List<String> OPTIONS =
            List.of("--rows=NAME,...", "--image=FOLDER", "--etcd=PROGRAM", "--without-etcd", BenchOptions.DIRECTORY);

    /// Prints the table.
    ///
    /// @return the measured distribution
    /// @throws IllegalArgumentException naming a wrong argument
    /// @throws IllegalStateException if a trial fails
    public Image print(String[] args, PrintStream out) throws IOException {
        List<String> known = Stream.concat(OPTIONS.stream(), trials.stream().flatMap(trial -> trial.options().stream()))
                .distinct()
                .toList();
        BenchOptions options = new BenchOptions(args, known.toArray(String[]::new));
        // A malformed number must fail now, not when its trial starts minutes later.
        known.stream()
                .filter(option -> option.endsWith("=N"))
                .forEach(option -> options.number(option.replace("=N", ""), 0));
        List<Row> rows = trials.stream().flatMap(trial -> trial.rows().stream()).toList();
        Set<Row> wanted =
                Row.named(options.list("--rows", rows.stream().map(Row::word).toList()), rows);
        Image image = options.text("--image")
                .map(folder -> new Image(Path.of(folder).toAbsolutePath()))
                .orElseGet(Image::current);
        Optional<RealEtcd> etcd = etcd(options);
        Path data = Files.createTempDirectory(Files.createDirectories(options.directory()), "table-");
        try {
            printConditions(out, image, data);
            Map<String, List<String>> servers = new LinkedHashMap<>();
            servers.put("muster", List.of(image.program("keyspace-server").toString()));
            etcd.ifPresent(real -> servers.put("etcd " + real.version(), real.command()));
            if (etcd.isEmpty() && !options.isSet("--without-etcd")) {
                out.println("no etcd with a v2 API on the PATH (Debian: apt-get install etcd-server): no ratios");
            }
            Results results = new Results(List.copyOf(servers.keySet()));
            measure(
                    new Stage(image, servers, data, options, wanted, results, out),
                    etcd.map(RealEtcd::hasV2).orElse(true));
        } finally {
            Directories.delete(data);
        }
        return image;
    }

    private static void printConditions(PrintStream out, Image image, Path data) throws IOException {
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
    }

    private static Optional<RealEtcd> etcd(BenchOptions options) {
        Optional<Path> program = options.text("--etcd").map(Path::of);
        if (!options.isSet("--without-etcd")) {
            return program.map(RealEtcd::at).or(RealEtcd::find);
        } else if (program.isPresent()) {
            throw new IllegalArgumentException("--etcd and --without-etcd exclude each other; give only one");
        }
        return Optional.empty();
    }

    // Each row is printed as soon as it is known.
    private void measure(Stage stage, boolean haveV2) throws IOException {
        stage.out().println(stage.results().head());
        for (Trial trial : trials) {
            List<Row> wanted = trial.rows().stream().filter(stage::wants).toList();
            if (wanted.isEmpty()) {
                continue;
            }
            if (trial.needsV2() && !haveV2) {
                stage.progress("skipping " + wanted.stream().map(Row::word).toList() + ": this etcd has no v2 API");
            } else {
                trial.run(stage);
                stage.print(wanted);
            }
        }
    }
}
