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
    private static final List<String> OPTIONS = List.of(
            "--rows=NAME,...",
            "--image=FOLDER",
            "--baseline=FOLDER",
            "--etcd=PROGRAM",
            "--without-etcd",
            BenchOptions.DIRECTORY);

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
        Optional<Image> baseline = baseline(options);
        Optional<RealEtcd> etcd = baseline.isPresent() ? Optional.empty() : etcd(options);
        Path data = Files.createTempDirectory(Files.createDirectories(options.directory()), "table-");
        try {
            printConditions(out, data);
            warnIfSlow(out, image);
            baseline.ifPresent(other -> warnIfSlow(out, other));
            Map<String, List<String>> servers = new LinkedHashMap<>();
            servers.put("muster", server(image));
            baseline.ifPresent(other -> servers.put("baseline", server(other)));
            etcd.ifPresent(real -> servers.put("etcd " + real.version(), real.command()));
            if (servers.size() == 1 && !options.isSet("--without-etcd")) {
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

    private static List<String> server(Image image) {
        return List.of(image.program("keyspace-server").toString());
    }

    private static void printConditions(PrintStream out, Path data) throws IOException {
        // What else runs here disturbs both servers, but not equally.
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        out.printf(
                Locale.ROOT,
                "file system %s, %d processors, initial load average %.1f%n",
                Directories.diskType(data),
                system.getAvailableProcessors(),
                system.getSystemLoadAverage());
    }

    private static void warnIfSlow(PrintStream out, Image image) {
        if (!image.startsFast()) {
            out.println("programs in " + image.home() + " start slowly because the modification times of their jars"
                    + " have changed; copy a distribution with cp -a");
        }
    }

    /// Another build of Muster, which takes the place of etcd.
    private static Optional<Image> baseline(BenchOptions options) {
        Optional<String> folder = options.text("--baseline");
        if (folder.isPresent() && options.text("--etcd").isPresent()) {
            throw new IllegalArgumentException("--baseline and --etcd exclude each other; give only one");
        }
        return folder.map(name -> new Image(Path.of(name).toAbsolutePath()));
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
        if (stage.isSecure()) {
            stage.out().println("mutual TLS on the client and peer ports; Muster uses a cluster secret");
        }
        stage.out().println(stage.results().head());
        for (Trial trial : trials) {
            List<Row> wanted = trial.rows().stream().filter(stage::wants).toList();
            if (wanted.isEmpty()) {
                continue;
            }
            if (stage.isSecure() && !trial.options().contains(Stage.SECURE)) {
                stage.progress("skipping " + wanted.stream().map(Row::word).toList() + ": not available with --secure");
            } else if (trial.needsV2() && !haveV2) {
                stage.progress("skipping " + wanted.stream().map(Row::word).toList() + ": this etcd has no v2 API");
            } else {
                trial.run(stage);
                stage.print(wanted);
            }
        }
    }
}
