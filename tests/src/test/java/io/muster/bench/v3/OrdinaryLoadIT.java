package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Table;
import io.muster.bench.table.Trial;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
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

    @Test
    void everyRowOfTheIdleClusterGetsAFigure() throws IOException {
        assertFigures(new RestTrial(), "--seconds=3");
    }

    @Test
    void listsOverTlsGetAFigure() throws IOException {
        assertFigures(List.of(new FirstTlsTrial()), List.of("lists-tls-first"));
    }

    @Test
    void everyRowOfTheRestoreGetsAFigure() throws IOException {
        assertFigures(List.of(new RestoreTrial()), List.of("restore", "restore-serving"), "--scale=1");
    }

    @Test
    void secureRunUsesTlsAndSkipsPlainRows() throws IOException {
        Row puts = Row.higher("secure-puts", "acknowledged puts");
        Trial secure = new V3Trial() {
            @Override
            public List<Row> rows() {
                return List.of(puts);
            }

            @Override
            public List<String> options() {
                return List.of(Stage.SECURE);
            }

            @Override
            public void run(Stage stage) throws IOException {
                stage.alternate(1, (peer, server, folder) -> {
                    try (StaticCluster cluster = Clusters.start(stage, peer, server, folder);
                            SteadyLoad load = new SteadyLoad(cluster)) {
                        assertTrue(cluster.clientUrl(0).startsWith("https:"), cluster.clientUrl(0));
                        stage.results()
                                .add(
                                        puts,
                                        peer,
                                        load.run(Duration.ofMillis(100)).puts());
                    }
                });
            }
        };

        String table = table(
                List.of(secure, NewClusterTrial.PUTS), List.of("secure-puts", "new-puts"), "--secure", "--seconds=1");

        assertTrue(table.contains("secure-puts"), table);
        assertFalse(table.contains("new-puts"), table);
    }

    private void assertFigures(Trial trial, String length) throws IOException {
        assertFigures(List.of(trial), trial.rows().stream().map(Row::word).toList(), length, "--warm-up=1");
    }

    private void assertFigures(List<Trial> trials, List<String> rows, String... options) throws IOException {
        String table = table(trials, rows, options);
        for (String row : rows) {
            assertTrue(
                    table.lines().anyMatch(line -> line.matches(row + " .* [\\d,.]*[1-9][\\d,.]* +- *")),
                    row + " in " + table);
        }
    }

    private String table(List<Trial> trials, List<String> rows, String... options) throws IOException {
        List<String> args = new ArrayList<>(List.of(options));
        args.addAll(List.of("--rows=" + String.join(",", rows), "--rounds=1", "--without-etcd", "--dir=" + directory));
        ByteArrayOutputStream report = new ByteArrayOutputStream();

        new Table(trials).print(args.toArray(String[]::new), new PrintStream(report, true, StandardCharsets.UTF_8));

        return report.toString(StandardCharsets.UTF_8);
    }
}
