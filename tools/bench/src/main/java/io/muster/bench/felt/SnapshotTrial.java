package io.muster.bench.felt;

import io.muster.bench.Keys;
import io.muster.bench.ProcessStats;
import io.muster.bench.StaticCluster;
import io.muster.bench.Wrk;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Writes to three members that take frequent snapshots of many keys.
final class SnapshotTrial implements Trial {
    private static final Row MEMORY = Row.lower("snapshot-memory", "RSS of the leader with many keys of 1 KB, MB");
    private static final Row WRITES = Row.higher("snapshot-writes", "writes/s during their snapshots, 64 clients");
    private static final Row P99 = Row.lower("snapshot-p99", "  p99 latency, ms");
    private static final Duration LENGTH = Duration.ofSeconds(20);

    @Override
    public List<Row> rows() {
        return List.of(MEMORY, WRITES, P99);
    }

    @Override
    public List<String> options() {
        return List.of("--keys=N");
    }

    @Override
    public void run(Stage stage) throws IOException {
        Keys keys = new Keys("/fill", stage.options().number("--keys", 200_000), 1024);
        stage.alternate(1, (peer, server, folder) -> {
            List<String> command = new ArrayList<>(server);
            command.add("--snapshot-count=10000");
            try (StaticCluster cluster = StaticCluster.start(command, folder, 3)) {
                keys.write(cluster.leaderClient());
                long leader = cluster.process(cluster.leader()).pid();
                stage.results().add(MEMORY, peer, ProcessStats.residentBytes(leader) / 1e6);
                Wrk.Figure writes =
                        new Wrk(folder.resolve("scripts")).run("write", "", cluster.leaderClient(), 64, 2, LENGTH);
                stage.results().add(WRITES, peer, writes.perSecond());
                stage.results().add(P99, peer, writes.p99().toNanos() / 1e6);
            }
        });
    }
}
