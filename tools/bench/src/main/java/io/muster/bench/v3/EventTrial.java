package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.v3.Watchers.Layout;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Events to 1,000 watches of one prefix, at the leaders of two clusters in turn, while the other cluster is idle.
final class EventTrial implements V3Trial {
    /// @param ahead how many puts may be undelivered
    private record Cell(Layout layout, int ahead, Row rate, Row cpu) {
        static Cell of(String word, String title, Layout layout, int ahead) {
            return new Cell(
                    layout, ahead, Row.higher(word, title), Row.lower(word + "-cpu", "  server CPU per event, us"));
        }
    }

    private static final List<Cell> CELLS = List.of(
            Cell.of("events-shared", "events/s to 1,000 watches on 10 streams", new Layout(10, 1, 100), 16),
            Cell.of("events-streams", "events/s to 1,000 streams on 10 connections", new Layout(10, 100, 1), 16),
            Cell.of("events-conns", "events/s to 1,000 connections", new Layout(1000, 1, 1), 16),
            Cell.of("events-burst", "events/s to 1,000 connections, 500 puts ahead", new Layout(1000, 1, 1), 500));

    @Override
    public List<Row> rows() {
        return CELLS.stream()
                .flatMap(cell -> Stream.of(cell.rate(), cell.cpu()))
                .toList();
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS");
    }

    @Override
    public void run(Stage stage) throws IOException {
        Target.withEach(stage, targets -> measure(stage, targets));
    }

    private static void measure(Stage stage, List<Target> targets) throws IOException {
        long rounds = stage.options().number("--rounds", 5, 1, 1000);
        Duration length = Duration.ofSeconds(stage.options().number("--seconds", 3, 1, 3600));
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 40, 1, 3600));
        boolean first = true;
        for (Cell cell : CELLS) {
            if (!stage.wants(cell.rate(), cell.cpu())) {
                continue;
            }
            stage.progress("measuring " + cell.rate().word());
            for (Target target : targets) {
                // Most of the code is common to all layouts.
                deliver(target, cell, first ? warmUp : warmUp.dividedBy(3));
            }
            first = false;
            for (int round = 0; round < rounds; round++) {
                for (Target target : targets) {
                    Figures figures = deliver(target, cell, length);
                    stage.results().add(cell.rate(), target.peer(), figures.perSecond());
                    stage.results().add(cell.cpu(), target.peer(), figures.cpuMicros());
                }
            }
        }
    }

    private record Figures(double perSecond, double cpuMicros) {}

    private static Figures deliver(Target target, Cell cell, Duration length) throws IOException {
        String url = target.leaderUrl();
        try (GrpcLoop loop = new GrpcLoop()) {
            Watchers watchers = Watchers.open(loop, url, cell.layout(), _ -> "/bench/");
            Duration before = target.cluster().processorTime();
            FanOut.Result result =
                    FanOut.run(loop, url, target.keys(), watchers, cell.layout().count(), cell.ahead(), length);
            Duration used = target.settledProcessorTime().minus(before);
            return new Figures(
                    result.events() * 1e9 / result.length().toNanos(), used.toNanos() / 1e3 / result.events());
        }
    }
}
