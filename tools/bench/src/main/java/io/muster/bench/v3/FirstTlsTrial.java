package io.muster.bench.v3;

import com.google.protobuf.Message;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The CPU time of a new cluster for lists over mutual TLS, before and after the JVM has compiled that path.
final class FirstTlsTrial implements V3Trial {
    private static final int KEYS = 1000;
    private static final int VALUE_BYTES = 2000;
    private static final int LISTS = 50;
    private static final int PAGE = 500;
    private static final int PERIODS = 10;

    private static final Row FIRST = Row.lower("lists-tls-first", "first 100 MB of lists over TLS: CPU time, ms");
    private static final Row LATER = Row.lower("lists-tls-later", "  the tenth 100 MB, ms");

    @Override
    public List<Row> rows() {
        return List.of(FIRST, LATER);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        stage.alternate(stage.rounds(5), (peer, server, folder) -> {
            try (StaticCluster cluster = Clusters.startSecure(peer, server, folder)) {
                String url = cluster.clientUrl(cluster.leader());
                KeySet keys = new KeySet(KEYS, VALUE_BYTES);
                keys.fill(url, _ -> {});
                Duration before = Clusters.settledProcessorTime(cluster);
                for (int period = 1; period <= (stage.wants(LATER) ? PERIODS : 1); period++) {
                    Load.run(url, 1, () -> new Lists(keys), () -> true);
                    Duration after = Clusters.settledProcessorTime(cluster);
                    if (period == 1 || period == PERIODS) {
                        stage.results()
                                .add(
                                        period == 1 ? FIRST : LATER,
                                        peer,
                                        after.minus(before).toNanos() / 1e6);
                    }
                    before = after;
                }
            }
        });
    }

    /// All lists of a period on one connection, so that handshakes do not count.
    private static final class Lists implements Load.Client {
        private final KeySet keys;
        private Load.Client list;
        private int begun = 1;

        Lists(KeySet keys) {
            this.keys = keys;
            this.list = keys.lister(PAGE);
        }

        @Override
        public @Nullable Message next() {
            Message page = list.next();
            if (page != null || begun == LISTS) {
                return page;
            }
            begun++;
            list = keys.lister(PAGE);
            return list.next();
        }

        @Override
        public boolean accepts(ByteBuffer response) throws IOException {
            return list.accepts(response);
        }
    }
}
