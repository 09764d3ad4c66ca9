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
import java.util.Set;
import java.util.stream.Stream;

/// Runs the trials that a command line selects, and prints their rows.
public record Table(List<Trial> trials) {
    private static final List<String> OPTIONS =
            List.of("--rows=NAME,...", "--image=FOLDER", "--without-etcd", BenchOptions.DIRECTORY);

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
        Path data = Files.createTempDirectory(Files.createDirectories(options.directory()), "table-");
        try {
            printConditions(out, image, data);
            Map<String, List<String>> servers = servers(out, image, options);
            measure(out, new Stage(image, servers, data, options, wanted, new Results(List.copyOf(servers.keySet()))));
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

    private static Map<String, List<String>> servers(PrintStream out, Image image, BenchOptions options) {
        Map<String, List<String>> servers = new LinkedHashMap<>();
        servers.put("muster", List.of(image.program("keyspace-server").toString()));
        if (!options.isSet("--without-etcd")) {
            RealEtcd.find()
                    .ifPresentOrElse(
                            real -> servers.put("etcd " + real.version(), real.command()),
                            () -> out.println("no etcd with a v2 API on the PATH"
                                    + " (Debian: apt-get install etcd-server): no ratios"));
        }
        return servers;
    }

    // Each row is printed as soon as it is known.
    private void measure(PrintStream out, Stage stage) throws IOException {
        out.println(stage.results().head());
        for (Trial trial : trials) {
            List<Row> wanted = trial.rows().stream().filter(stage::wants).toList();
            if (!wanted.isEmpty()) {
                trial.run(stage);
                wanted.stream()
                        .filter(stage.results()::has)
                        .forEach(row -> out.println(stage.results().line(row)));
            }
        }
    }
}
