package io.muster.bench.v3;

import io.muster.bench.StaticCluster;
import io.muster.bench.Wrk;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import io.muster.grpc.v3.PutResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// The write rate of one client on a new cluster, without a warm-up.
enum NewClusterTrial implements Trial {
    PUTS("new-puts", "puts/s on a new cluster, 1 client"),
    V2_WRITES("new-v2-writes", "v2 writes/s on a new cluster, 1 client");

    private final String word;
    private final String title;

    NewClusterTrial(String word, String title) {
        this.word = word;
        this.title = title;
    }

    @Override
    public List<Row> rows() {
        return List.of(Row.higher(word, title));
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N");
    }

    @Override
    public boolean needsV2() {
        return this == V2_WRITES;
    }

    @Override
    public void run(Stage stage) throws IOException {
        stage.alternate(stage.rounds(5), (peer, server, folder) -> {
            try (StaticCluster cluster = StaticCluster.start(server, folder, 3)) {
                double rate =
                        switch (this) {
                            case PUTS -> puts(cluster, stage.roundLength(60));
                            case V2_WRITES ->
                                new Wrk(folder)
                                        .run("write", "", cluster.leaderClient(), 1, 1, stage.roundLength(60))
                                        .perSecond();
                        };
                stage.results().add(rows().getFirst(), peer, rate);
                stage.progress(word + ", " + peer + ": " + Math.round(rate));
            }
        });
    }

    private static double puts(StaticCluster cluster, Duration length) throws IOException {
        String url = cluster.clientUrl(cluster.leader());
        KeySet keys = new KeySet(10_000, 256);
        // The first put creates the store.
        Calls.call(url, Objects.requireNonNull(keys.putter().next()), PutResponse.class);
        return Load.run(url, 1, keys::putter, length).perSecond();
    }
}
