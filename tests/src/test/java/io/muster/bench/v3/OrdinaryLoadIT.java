package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.table.Row;
import io.muster.bench.table.Table;
import io.muster.bench.table.Trial;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rows for ordinary loads, with one short round each.
@Tag("tools")
class OrdinaryLoadIT {
    @TempDir
    private Path directory;

    @Test
    void everyRowGetsAFigure() throws IOException {
        List<String> rows = List.of("steady-first-cpu", "steady-p99", "steady-memory", "ram-24g", "new-puts");

        assertFigures(List.of(new SteadyTrial(), NewClusterTrial.PUTS), rows, "--seconds=1");
    }

    @Test
    void everyCountGetsAFigure() throws IOException {
        // A follower must fill its young generation twice.
        assertFigures(new CountTrial(), "--seconds=15");
    }

    @Test
    void everyRowOfTheRollingRestartGetsAFigure() throws IOException {
        assertFigures(new RollingTrial(), "--seconds=1");
    }

    private void assertFigures(Trial trial, String length) throws IOException {
        assertFigures(List.of(trial), trial.rows().stream().map(Row::word).toList(), length, "--warm-up=1");
    }

    private void assertFigures(List<Trial> trials, List<String> rows, String... options) throws IOException {
        List<String> args = new ArrayList<>(List.of(options));
        args.addAll(List.of("--rows=" + String.join(",", rows), "--rounds=1", "--without-etcd", "--dir=" + directory));
        ByteArrayOutputStream report = new ByteArrayOutputStream();

        new Table(trials).print(args.toArray(String[]::new), new PrintStream(report, true, StandardCharsets.UTF_8));

        String table = report.toString(StandardCharsets.UTF_8);
        for (String row : rows) {
            assertTrue(
                    table.lines().anyMatch(line -> line.matches(row + " .* [\\d,.]*[1-9][\\d,.]* +- *")),
                    row + " in " + table);
        }
    }
}
