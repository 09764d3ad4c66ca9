package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.table.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
        String[] args = {
            "--rows=" + String.join(",", rows), "--rounds=1", "--seconds=1", "--without-etcd", "--dir=" + directory
        };
        ByteArrayOutputStream report = new ByteArrayOutputStream();

        new Table(List.of(new SteadyTrial(), NewClusterTrial.PUTS))
                .print(args, new PrintStream(report, true, StandardCharsets.UTF_8));

        String table = report.toString(StandardCharsets.UTF_8);
        for (String row : rows) {
            assertTrue(
                    table.lines().anyMatch(line -> line.matches(row + " .* [\\d,.]*[1-9][\\d,.]* +- *")),
                    row + " in " + table);
        }
    }
}
