package io.muster.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The benchmark `./muster bench operation`: the operation of three members, compared with three real etcd. It
/// measures the failover, restart and catch-up, the memory for many keys, and writes during a snapshot.
///
/// One peer runs after the other, alone on the machine and with the same load.
public final class OperationBench {
    private final PrintStream out;
    private final Options options;

    /// @param kills the number of times to kill the leader
    /// @param writes the number of writes in the log before the restart; a member misses half as many
    /// @param keys the number of keys of 1 KB for the memory measurement
    record Options(int kills, int writes, int keys, Path directory) {
        static Options parse(String[] args) {
            BenchOptions given = new BenchOptions(args, "--kills=N", "--writes=N", "--keys=N", BenchOptions.DIRECTORY);
            return new Options(
                    given.number("--kills", 10),
                    given.number("--writes", 1_000_000),
                    given.number("--keys", 200_000),
                    given.directory());
        }
    }

    private OperationBench(PrintStream out, Options options) {
        this.out = out;
        this.options = options;
    }

    public static void main(String[] args) throws IOException {
        try {
            new OperationBench(System.out, Options.parse(args)).run();
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private void run() throws IOException {
        Files.createDirectories(options.directory());
        Map<String, List<String>> programs = new LinkedHashMap<>();
        programs.put(
                "muster", List.of(Image.current().program("keyspace-server").toString()));
        RealEtcd.find().ifPresent(real -> programs.put("etcd " + real.version(), real.command()));

        Map<OperationMeasurements.Figure, List<String>> table = new LinkedHashMap<>();
        for (Map.Entry<String, List<String>> program : programs.entrySet()) {
            Path data = Files.createTempDirectory(options.directory(), "operation-");
            try {
                new OperationMeasurements(program.getValue(), data, options).run((figure, value) -> {
                    table.computeIfAbsent(figure, _ -> new ArrayList<>()).add(value);
                    out.printf(Locale.ROOT, "%-12s %-55s %s%n", program.getKey(), figure.title(), value);
                });
            } finally {
                Directories.delete(data);
            }
        }
        out.printf("%n| | %s |%n|---%s|%n", String.join(" | ", programs.keySet()), "|---".repeat(programs.size()));
        table.forEach((figure, values) -> out.printf("| %s | %s |%n", figure.title(), String.join(" | ", values)));
    }
}
