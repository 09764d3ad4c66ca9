package io.muster.bench.table;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What every trial works with.
///
/// @param image our programs
/// @param servers the commands of the compared servers by their names, ours first
/// @param data a directory for all data and logs
/// @param wanted the rows to measure
/// @param out receives the table
public record Stage(
        Image image,
        Map<String, List<String>> servers,
        Path data,
        BenchOptions options,
        Set<Row> wanted,
        Results results,
        PrintStream out) {
    /// The switch for mutual TLS on every port. It skips the trials that do not list it in [Trial#options()].
    public static final String SECURE = "--secure";

    /// A measurement of one server in an empty directory.
    public interface Visit {
        void to(String peer, List<String> server, Path folder) throws IOException;
    }

    /// Reports the progress of long work on standard error, apart from the table.
    public void progress(String text) {
        System.err.println("... " + text);
    }

    /// Prints the wanted rows that have figures, and forgets them. A long trial calls this for rows that are final.
    public void print(List<Row> rows) {
        rows.stream().filter(wanted::contains).filter(results::has).forEach(row -> out.println(results.line(row)));
        rows.forEach(results::remove);
    }

    public boolean wants(Row... rows) {
        return List.of(rows).stream().anyMatch(wanted::contains);
    }

    public boolean isSecure() {
        return options.isSet(SECURE);
    }

    /// The value of `--rounds`, or a trial's default.
    public int rounds(int otherwise) {
        return (int) options.number("--rounds", otherwise, 1, Integer.MAX_VALUE);
    }

    /// The value of `--seconds`, or a trial's default.
    public Duration roundLength(int otherwise) {
        return Duration.ofSeconds(options.number("--seconds", otherwise, 1, Integer.MAX_VALUE));
    }

    /// Measures the servers in turn, each alone on the machine.
    public void alternate(int rounds, Visit visit) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<String, List<String>> server : servers.entrySet()) {
                Path folder = data.resolve("alone");
                try {
                    visit.to(server.getKey(), server.getValue(), folder);
                } finally {
                    Directories.delete(folder);
                }
            }
        }
    }
}
