package io.muster.bench.v3;

import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.chaos.SystemCommand;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.grpc.v3.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The restore of one member from a snapshot of 1 GB. The second row includes the work that a restore leaves to the
/// first start.
final class RestoreTrial implements V3Trial {
    private static final int KEYS = 1_000_000;

    private static final Row RESTORE = Row.lower("restore", "snapshot restore of 1 GB, ms");
    private static final Row SERVING = Row.lower("restore-serving", "  with the start, to the first read, ms");

    @Override
    public List<Row> rows() {
        return List.of(RESTORE, SERVING);
    }

    @Override
    public List<String> options() {
        return List.of(SizedStore.SCALE, "--rounds=N");
    }

    @Override
    public void run(Stage stage) throws IOException {
        int keys = SizedStore.scaled(stage, KEYS);
        stage.alternate(1, (peer, server, folder) -> {
            try (SizedStore store = SizedStore.start(server, folder, 1)) {
                store.fill(stage, peer, keys);
                String snapshot = folder.resolve("snapshot.db").toString();
                SystemCommand.run(
                        stage.image().program("etcdctl").toString(),
                        "--endpoints=" + store.leaderUrl(),
                        "snapshot",
                        "save",
                        snapshot);
                List<String> restore = new ArrayList<>(List.of(tool(server), "snapshot", "restore", snapshot));
                restore.addAll(store.cluster().identityFlags(0));
                for (int round = 0; round < stage.rounds(3); round++) {
                    measure(stage, peer, store, restore);
                    WorkloadRun.expect("the number of restored keys", (long) keys, count(store.leaderUrl()));
                }
            }
        });
    }

    private static void measure(Stage stage, String peer, SizedStore store, List<String> restore) {
        StaticCluster cluster = store.cluster();
        cluster.process(0).kill();
        Directories.delete(store.folder().resolve(cluster.process(0).name()));
        long start = System.nanoTime();
        SystemCommand.run(restore.toArray(String[]::new));
        stage.results().add(RESTORE, peer, WorkloadRun.millisSince(start));
        cluster.restart(0);
        Calls.awaitServing(cluster.process(0), cluster.clientUrl(0));
        stage.results().add(SERVING, peer, WorkloadRun.millisSince(start));
    }

    // etcd 3.4 has no etcdutl.
    private static String tool(List<String> server) {
        Path etcdutl = Path.of(server.getFirst()).resolveSibling("etcdutl");
        return (Files.exists(etcdutl) ? etcdutl : etcdutl.resolveSibling("etcdctl")).toString();
    }

    private static long count(String url) {
        return Calls.call(url, KeySet.range().setCountOnly(true).build(), RangeResponse.class)
                .getCount();
    }
}
