package io.muster.bench.felt;

import io.muster.bench.watch.WatchFigures;
import io.muster.bench.watch.WatchKind;
import io.muster.bench.watch.WatchMeasurement;
import java.io.IOException;

/// Many watches on one member, and writes beside them.
final class WatchTrial implements Trial {
    private static final WatchMeasurement POLLS = new WatchMeasurement(WatchKind.POLL, 10_000, 5);
    private static final WatchMeasurement STREAMS = new WatchMeasurement(WatchKind.STREAM, 1_000, 15);
    private static final int ALTERNATIONS = 2;

    @Override
    public void run(Stage stage) throws IOException {
        WatchMeasurement.requireFiles(POLLS.count());
        Results results = stage.results();
        if (stage.wants(Row.WATCH_POLLS, Row.WATCH_P99)) {
            stage.alternate(ALTERNATIONS, (peer, server, folder) -> {
                WatchFigures figures = POLLS.take(server, folder);
                results.add(Row.WATCH_POLLS, peer, figures.medianWake().toNanos() / 1e6);
                results.add(Row.WATCH_P99, peer, figures.worstWrites().toNanos() / 1e6);
            });
        }
        if (stage.wants(Row.WATCH_STREAMS)) {
            stage.alternate(ALTERNATIONS, (peer, server, folder) -> {
                WatchFigures figures = STREAMS.take(server, folder);
                results.add(Row.WATCH_STREAMS, peer, figures.medianWake().toNanos() / 1e6);
            });
        }
    }
}
