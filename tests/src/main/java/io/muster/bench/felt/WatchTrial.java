package io.muster.bench.felt;

import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import io.muster.bench.watch.WatchFigures;
import io.muster.bench.watch.WatchKind;
import io.muster.bench.watch.WatchMeasurement;
import java.io.IOException;
import java.util.List;

/// Many watches on one member, and writes beside them.
final class WatchTrial implements Trial {
    private static final Row WATCH_POLLS = Row.lower("watch-polls", "one event to 10,000 long polls, ms");
    private static final Row WATCH_STREAMS = Row.lower("watch-streams", "one event to 1,000 watch streams, ms");
    private static final Row WATCH_P99 = Row.lower("watch-p99", "p99 write latency with 10,000 long polls, ms");
    private static final WatchMeasurement POLLS = new WatchMeasurement(WatchKind.POLL, 10_000, 5);
    private static final WatchMeasurement STREAMS = new WatchMeasurement(WatchKind.STREAM, 1_000, 15);
    private static final int ALTERNATIONS = 2;

    @Override
    public List<Row> rows() {
        return List.of(WATCH_POLLS, WATCH_STREAMS, WATCH_P99);
    }

    @Override
    public void run(Stage stage) throws IOException {
        WatchMeasurement.requireFiles(POLLS.count());
        Results results = stage.results();
        if (stage.wants(WATCH_POLLS, WATCH_P99)) {
            stage.alternate(ALTERNATIONS, (peer, server, folder) -> {
                WatchFigures figures = POLLS.take(server, folder);
                results.add(WATCH_POLLS, peer, figures.medianWake().toNanos() / 1e6);
                results.add(WATCH_P99, peer, figures.worstWrites().toNanos() / 1e6);
            });
        }
        if (stage.wants(WATCH_STREAMS)) {
            stage.alternate(ALTERNATIONS, (peer, server, folder) -> {
                WatchFigures figures = STREAMS.take(server, folder);
                results.add(WATCH_STREAMS, peer, figures.medianWake().toNanos() / 1e6);
            });
        }
    }
}
