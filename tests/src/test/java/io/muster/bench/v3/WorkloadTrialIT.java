package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.table.Row;
import io.muster.bench.table.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rows `load-*` and `x10-*` at a hundredth of their size. Each workload throws if one of its checks fails.
@Tag("load")
class WorkloadTrialIT {
    @TempDir
    private Path directory;

    @Test
    void everyRowGetsAFigureAlthoughTheOtherServerFails() throws IOException {
        Path etcd = Files.writeString(directory.resolve("etcd"), "#!/bin/sh\necho 'etcd Version: 3.6.0'\n");
        assertTrue(etcd.toFile().setExecutable(true));
        ByteArrayOutputStream report = new ByteArrayOutputStream();
        WorkloadTrial trial = new WorkloadTrial();
        String[] args = {"--rows=load,x10-list", "--scale=1", "--warm-up=1", "--etcd=" + etcd, "--dir=" + directory};

        new Table(List.of(trial)).print(args, new PrintStream(report, true, StandardCharsets.UTF_8));

        String table = report.toString(StandardCharsets.UTF_8);
        for (Row row : trial.rows()) {
            boolean wanted = row.word().startsWith("load-") || row.word().startsWith("x10-list");
            String theirs = row.word().endsWith("-failed") ? "1\\.00" : "-";
            String figures = row.word() + " .* [\\d,.]+ +" + theirs + " +\\S+";
            assertEquals(
                    wanted ? 1 : 0,
                    table.lines().filter(line -> line.matches(figures)).count(),
                    row + " in " + table);
        }
    }
}
