package io.muster.bench.felt;

import io.muster.bench.Recovery;
import io.muster.bench.StaticCluster;
import io.muster.bench.Wrk;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.util.List;

/// Three members that are killed with a long log.
final class RecoveryTrial implements Trial {
    private static final Row RESTART = Row.lower("restart", "restart of three members after 300,000 writes, s");
    private static final Row CATCH_UP = Row.lower("catch-up", "catch-up of a member after downtime, s");
    private static final int WRITES = 300_000;
    private static final int MISSED = 100_000;
    private static final int RESTARTS = 3;

    @Override
    public List<Row> rows() {
        return List.of(RESTART, CATCH_UP);
    }

    @Override
    public void run(Stage stage) throws IOException {
        stage.alternate(1, (peer, server, folder) -> {
            try (StaticCluster cluster = StaticCluster.start(server, folder, 3)) {
                Recovery recovery = new Recovery(cluster, new Wrk(folder.resolve("scripts")));
                recovery.writeUntil(WRITES);
                for (int i = 0; i < RESTARTS && stage.wants(RESTART); i++) {
                    stage.results().add(RESTART, peer, recovery.restart().toNanos() / 1e9);
                }
                if (stage.wants(CATCH_UP)) {
                    stage.results().add(CATCH_UP, peer, recovery.catchUp(MISSED).toNanos() / 1e9);
                }
            }
        });
    }
}
