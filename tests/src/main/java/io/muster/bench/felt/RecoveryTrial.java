package io.muster.bench.felt;

import io.muster.bench.Recovery;
import io.muster.bench.StaticCluster;
import io.muster.bench.Wrk;
import java.io.IOException;

/// Three members that are killed with a long log.
final class RecoveryTrial implements Trial {
    private static final int WRITES = 300_000;
    private static final int MISSED = 100_000;
    private static final int RESTARTS = 3;

    @Override
    public void run(Stage stage) throws IOException {
        if (!stage.wants(Row.RESTART, Row.CATCH_UP)) {
            return;
        }
        stage.alternate(1, (peer, server, folder) -> {
            try (StaticCluster cluster = StaticCluster.start(server, folder, 3)) {
                Recovery recovery = new Recovery(cluster, new Wrk(folder.resolve("scripts")));
                recovery.writeUntil(WRITES);
                for (int i = 0; i < RESTARTS && stage.wants(Row.RESTART); i++) {
                    stage.results().add(Row.RESTART, peer, recovery.restart().toNanos() / 1e9);
                }
                if (stage.wants(Row.CATCH_UP)) {
                    stage.results()
                            .add(Row.CATCH_UP, peer, recovery.catchUp(MISSED).toNanos() / 1e9);
                }
            }
        });
    }
}
