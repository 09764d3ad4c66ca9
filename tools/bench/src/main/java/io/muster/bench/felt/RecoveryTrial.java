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
///
/// @param writes the default number of writes before the restart
/// @param missedDivisor the writes before the restart, divided by those that a member misses
record RecoveryTrial(Row restart, List<String> options, int writes, int missedDivisor) implements Trial {
    private static final Row CATCH_UP = Row.lower("catch-up", "catch-up of a member after downtime, s");
    private static final int RESTARTS = 3;

    static RecoveryTrial fixed() {
        Row restart = Row.lower("restart", "restart of three members after 300,000 writes, s");
        return new RecoveryTrial(restart, List.of(), 300_000, 3);
    }

    static RecoveryTrial adjustable() {
        Row restart = Row.lower("restart", "restart of three members after many writes, s");
        return new RecoveryTrial(restart, List.of("--writes=N"), 1_000_000, 2);
    }

    @Override
    public List<Row> rows() {
        return List.of(restart, CATCH_UP);
    }

    @Override
    public void run(Stage stage) throws IOException {
        int count = stage.options().number("--writes", writes);
        stage.alternate(1, (peer, server, folder) -> {
            try (StaticCluster cluster = StaticCluster.start(server, folder, 3)) {
                Recovery recovery = new Recovery(cluster, new Wrk(folder.resolve("scripts")));
                recovery.writeUntil(count);
                for (int i = 0; i < RESTARTS && stage.wants(restart); i++) {
                    stage.results().add(restart, peer, recovery.restart().toNanos() / 1e9);
                }
                if (stage.wants(CATCH_UP)) {
                    stage.results()
                            .add(
                                    CATCH_UP,
                                    peer,
                                    recovery.catchUp(count / missedDivisor).toNanos() / 1e9);
                }
            }
        });
    }
}
