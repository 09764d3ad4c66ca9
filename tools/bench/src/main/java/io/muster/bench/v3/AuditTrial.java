package io.muster.bench.v3;

import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The cost of the audit log. etcd has no such feature, so only Muster runs.
final class AuditTrial implements V3Trial {
    private static final Row RATE = Row.higher("audit-puts", "puts/s with an audit log, % of those without");

    @Override
    public List<Row> rows() {
        return List.of(RATE);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS");
    }

    @Override
    public void run(Stage stage) throws IOException {
        Path folder = Files.createDirectory(stage.data().resolve("audit"));
        String etcd = stage.image().program("etcd").toString();
        // Each member needs a file of its own.
        List<String> logging = List.of("sh", "-c", "exec \"$@\" --audit-log=\"$0/$$.log\"", folder.toString(), etcd);
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 40, 1, 3600));
        try (StaticCluster plain = StaticCluster.start(List.of(etcd), folder.resolve("without"), 3);
                StaticCluster audited = StaticCluster.start(logging, folder.resolve("with"), 3)) {
            for (int round = 0; round <= stage.rounds(5); round++) {
                Duration length = round == 0 ? warmUp : stage.roundLength(10);
                double without = BackupTrial.rate(plain, length);
                double with = BackupTrial.rate(audited, length);
                stage.progress(Math.round(with) + " puts/s with an audit log, " + Math.round(without) + " without");
                if (round > 0) {
                    stage.results().add(RATE, "muster", 100 * with / without);
                }
            }
            double lost = audited.leaderClient().metric("muster_audit_lost_lines_total");
            if (lost > 0) {
                throw new IllegalStateException(
                        "the audit log lost " + Math.round(lost) + " lines; use a faster --dir");
            }
        } finally {
            Directories.delete(folder);
        }
    }
}
