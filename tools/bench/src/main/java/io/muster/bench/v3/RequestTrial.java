package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Puts, transactions, ranges and lists at the leaders of two clusters in turn, while the other cluster is idle.
final class RequestTrial implements V3Trial {
    private static final int PAGE_SIZE = 500;
    /// Many clients exercise the code of each request, and few that of each log entry.
    private static final List<Integer> WARM_UP_CLIENTS = List.of(64, 4);

    /// One load, and the rows that it gives.
    private record Cell(String kind, Function<KeySet, Load.Client> client, int clients, Row rate, Row p99, Row cpu) {
        static Cell of(String kind, String title, Function<KeySet, Load.Client> client, int clients) {
            String word = kind + "-" + clients;
            return new Cell(
                    kind,
                    client,
                    clients,
                    Row.higher(word, title + "/s, " + clients + (clients == 1 ? " client" : " clients")),
                    Row.lower(word + "-p99", "  p99 latency, ms"),
                    Row.lower(word + "-cpu", "  server CPU per request, us"));
        }
    }

    private static final List<Cell> CELLS = List.of(
            Cell.of("puts", "puts", KeySet::putter, 1),
            Cell.of("puts", "puts", KeySet::putter, 64),
            Cell.of("puts", "puts", KeySet::putter, 256),
            Cell.of("txns", "compare-and-put transactions", KeySet::updater, 1),
            Cell.of("txns", "compare-and-put transactions", KeySet::updater, 64),
            Cell.of("txns", "compare-and-put transactions", KeySet::updater, 256),
            Cell.of("ranges", "linearizable single-key ranges", KeySet::reader, 64));
    private static final Row LIST = Row.lower("list", "100,000 keys in pages of 500 with counts, ms");
    private static final Row LIST_P99 = Row.lower("list-p99", "  p99 latency of a page, ms");
    private static final Row LIST_CPU = Row.lower("list-cpu", "  server CPU per page, us");

    @Override
    public List<Row> rows() {
        return Stream.concat(
                        CELLS.stream().flatMap(cell -> Stream.of(cell.rate(), cell.p99(), cell.cpu())),
                        Stream.of(LIST, LIST_P99, LIST_CPU))
                .toList();
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        long rounds = stage.options().number("--rounds", 5, 1, 1000);
        Duration length = Duration.ofSeconds(stage.options().number("--seconds", 3, 1, 3600));
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 40, 1, 3600));
        Target.withEach(stage, targets -> measure(stage, targets, rounds, length, warmUp));
    }

    private static void measure(Stage stage, List<Target> targets, long rounds, Duration length, Duration warmUp)
            throws IOException {
        List<String> warm = new ArrayList<>();
        for (Cell cell : CELLS) {
            if (!stage.wants(cell.rate(), cell.p99(), cell.cpu())) {
                continue;
            }
            stage.progress("measuring " + cell.rate().word());
            if (!warm.contains(cell.kind())) {
                // Most of the code is common to all kinds of request.
                Duration time = warm.isEmpty() ? warmUp : warmUp.dividedBy(3);
                for (Target target : targets) {
                    for (int clients : WARM_UP_CLIENTS) {
                        Load.run(
                                target.leaderUrl(), clients, () -> cell.client().apply(target.keys()), time);
                    }
                }
                warm.add(cell.kind());
            }
            for (int round = 0; round < rounds; round++) {
                for (Target target : targets) {
                    measure(stage, target, cell, length);
                }
            }
        }
        if (stage.wants(LIST, LIST_P99, LIST_CPU)) {
            stage.progress("measuring " + LIST.word());
            for (Target target : targets) {
                long end = System.nanoTime() + warmUp.dividedBy(3).toNanos();
                while (System.nanoTime() - end < 0) {
                    list(target.leaderUrl(), target.keys());
                }
            }
            for (int round = 0; round < rounds; round++) {
                for (Target target : targets) {
                    measureList(stage, target);
                }
            }
        }
    }

    private static void measure(Stage stage, Target target, Cell cell, Duration length) throws IOException {
        String url = target.leaderUrl();
        Duration before = target.cluster().processorTime();
        Load.Result result = Load.run(url, cell.clients(), () -> cell.client().apply(target.keys()), length);
        stage.results().add(cell.rate(), target.peer(), result.perSecond());
        addCosts(stage, target, cell.p99(), cell.cpu(), result, before);
        // A few transactions fail because two clients choose the same key.
        if (result.failed() > result.succeeded() / 100) {
            stage.progress(target.peer() + ": " + result.failed() + " requests failed and are not counted");
        }
    }

    private static void measureList(Stage stage, Target target) throws IOException {
        String url = target.leaderUrl();
        Duration before = target.cluster().processorTime();
        Load.Result result = list(url, target.keys());
        stage.results().add(LIST, target.peer(), result.length().toNanos() / 1e6);
        addCosts(stage, target, LIST_P99, LIST_CPU, result, before);
    }

    private static Load.Result list(String url, KeySet keys) throws IOException {
        return Load.run(url, 1, () -> keys.lister(PAGE_SIZE), () -> true);
    }

    private static void addCosts(Stage stage, Target target, Row p99, Row cpu, Load.Result result, Duration cpuBefore) {
        Duration used = target.settledProcessorTime().minus(cpuBefore);
        stage.results().add(p99, target.peer(), result.p99().toNanos() / 1e6);
        stage.results().add(cpu, target.peer(), used.toNanos() / 1e3 / result.succeeded());
    }
}
