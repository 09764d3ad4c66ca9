package io.muster.bench.felt;

import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import io.muster.bench.watch.WatchFigures;
import io.muster.bench.watch.WatchKind;
import io.muster.bench.watch.WatchMeasurement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Many watches on one member, and writes beside them.
///
/// @param launcher the words before the command of each server
record WatchTrial(
        List<Cell> cells,
        List<String> options,
        List<String> launcher,
        int alternations,
        int pollRounds,
        int streamRounds)
        implements Trial {
    /// A row, and its figure in the measurement of one kind of watch.
    record Cell(WatchKind kind, Row row, ToDoubleFunction<WatchFigures> figure) {
        Cell(WatchKind kind, String word, String title, ToDoubleFunction<WatchFigures> figure) {
            this(kind, Row.lower(word, title), figure);
        }
    }

    static WatchTrial latency() {
        ToDoubleFunction<WatchFigures> wake = m -> millis(m.medianWake());
        ToDoubleFunction<WatchFigures> p99 = m -> millis(m.worstWrites());
        List<Cell> cells = List.of(
                new Cell(WatchKind.POLL, "watch-polls", "one event to 10,000 long polls, ms", wake),
                new Cell(WatchKind.STREAM, "watch-streams", "one event to 1,000 watch streams, ms", wake),
                new Cell(WatchKind.POLL, "watch-p99", "p99 write latency with 10,000 long polls, ms", p99));
        return new WatchTrial(cells, List.of("--rounds=N"), List.of(), 2, 5, 15);
    }

    static WatchTrial cost() {
        return new WatchTrial(
                Stream.concat(cost(WatchKind.POLL, "polls"), cost(WatchKind.STREAM, "streams"))
                        .toList(),
                List.of("--polls=N", "--streams=N", "--rounds=N"),
                // A fixed heap makes the RSS independent of the machine's memory. etcd ignores the variable.
                List.of("env", "MUSTER_JAVA_OPTS=-Xmx512m"),
                1,
                7,
                7);
    }

    private static Stream<Cell> cost(WatchKind kind, String word) {
        return Stream.of(
                new Cell(kind, word, "one event to all " + word + ", ms", m -> millis(m.medianWake())),
                new Cell(kind, word + "-cpu", "  server CPU, ms", WatchFigures::processorMillis),
                new Cell(kind, word + "-rss", "  RSS per watch, KB", m -> m.residentPerWatch() / 1024),
                new Cell(
                        kind,
                        word + "-heap",
                        "  live heap per watch, KB",
                        m -> m.heapPerWatch().orElse(Double.NaN) / 1024),
                new Cell(kind, word + "-p99", "  p99 latency of unrelated writes, ms", m -> millis(m.worstWrites())),
                new Cell(kind, word + "-open", "  registering all, ms", m -> millis(m.opened())),
                new Cell(kind, word + "-release", "  releasing all, ms", m -> millis(m.released())));
    }

    @Override
    public List<Row> rows() {
        return cells.stream().map(Cell::row).toList();
    }

    @Override
    public void run(Stage stage) throws IOException {
        int polls = (int) stage.options().number("--polls", 10_000, 1, Integer.MAX_VALUE);
        int streams = (int) stage.options().number("--streams", 1_000, 1, Integer.MAX_VALUE);
        WatchMeasurement.requireFiles(Math.max(polls, streams));
        measure(stage, new WatchMeasurement(WatchKind.POLL, polls, stage.rounds(pollRounds)));
        measure(stage, new WatchMeasurement(WatchKind.STREAM, streams, stage.rounds(streamRounds)));
    }

    private void measure(Stage stage, WatchMeasurement measurement) throws IOException {
        List<Cell> wanted = cells.stream()
                .filter(cell -> cell.kind() == measurement.kind() && stage.wants(cell.row()))
                .toList();
        if (!wanted.isEmpty()) {
            stage.alternate(alternations, (peer, server, folder) -> {
                WatchFigures figures = measurement.take(
                        Stream.concat(launcher.stream(), server.stream()).toList(), folder);
                wanted.forEach(cell ->
                        stage.results().add(cell.row(), peer, cell.figure().applyAsDouble(figures)));
            });
        }
    }

    private static double millis(Duration duration) {
        return duration.toNanos() / 1e6;
    }
}
