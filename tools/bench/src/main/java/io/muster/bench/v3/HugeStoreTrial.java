package io.muster.bench.v3;

import io.muster.bench.ProcessStats;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// One member with 10 million keys, compared with one that has 100,000. etcd is left out: this is beyond its size
/// limit.
final class HugeStoreTrial implements V3Trial {
    private static final int KEYS = 10_000_000;
    private static final int FEW_KEYS = 100_000;
    private static final int CLIENTS = 64;
    private static final int RESTARTS = 3;
    private static final Duration IDLE_CPU = Duration.ofMillis(100);

    private static final Row MEMORY = Row.lower("huge-memory", "one member, 10 million keys of 1 KB: peak RSS, MB");
    private static final Row DISK = Row.lower("huge-disk", "  data directory, MB");
    private static final Row RESTART = Row.lower("huge-restart", "  restart after a kill, s");
    private static final Row PUTS = Row.higher("huge-puts", "  puts/s, 64 clients");
    private static final Row CPU = Row.lower("huge-puts-cpu", "  server CPU per put, us");
    private static final Row FEW_PUTS = Row.higher("huge-base", "  puts/s with 100,000 keys instead");
    private static final Row FEW_CPU = Row.lower("huge-base-cpu", "  server CPU per put with 100,000 keys, us");

    @Override
    public List<Row> rows() {
        return List.of(MEMORY, DISK, RESTART, PUTS, CPU, FEW_PUTS, FEW_CPU);
    }

    @Override
    public List<String> options() {
        return List.of(SizedStore.SCALE, "--rounds=N", "--seconds=N", "--warm-up=SECONDS");
    }

    @Override
    public void run(Stage stage) throws IOException {
        Map.Entry<String, List<String>> ours =
                stage.servers().entrySet().iterator().next();
        String peer = ours.getKey();
        try (var huge = SizedStore.start(ours.getValue(), stage.data().resolve("huge"), 1)) {
            KeySet keys = huge.fill(stage, peer, SizedStore.scaled(stage, KEYS));
            stage.results().add(DISK, peer, huge.diskMegabytes());
            if (stage.wants(MEMORY, PUTS, CPU, FEW_PUTS, FEW_CPU)) {
                try (var small = SizedStore.start(ours.getValue(), stage.data().resolve("small"), 1)) {
                    KeySet few = new KeySet(FEW_KEYS, SizedStore.VALUE_BYTES);
                    few.fill(small.leaderUrl(), _ -> {});
                    comparePuts(
                            stage,
                            peer,
                            List.of(new Target(huge, keys, PUTS, CPU), new Target(small, few, FEW_PUTS, FEW_CPU)));
                }
            }
            long pid = huge.cluster().process(0).pid();
            stage.results().add(MEMORY, peer, ProcessStats.mostResidentBytes(pid) / 1e6);
            for (int i = 0; i < RESTARTS && stage.wants(RESTART); i++) {
                stage.results().add(RESTART, peer, huge.restart());
            }
        }
    }

    private record Target(SizedStore store, KeySet keys, Row rate, Row cpu) {
        /// Also waits for the merges that the puts have caused, so that they do not slow the other member.
        Load.Result put(Duration length) throws IOException {
            Load.Result result = Load.run(store.leaderUrl(), CLIENTS, keys::putter, length);
            Eventually.await("the member to be idle", Calls.LIMIT, () -> {
                Duration before = store.cluster().processorTime();
                Thread.sleep(Duration.ofSeconds(1));
                return store.cluster().processorTime().minus(before).compareTo(IDLE_CPU) < 0;
            });
            return result;
        }
    }

    private static void comparePuts(Stage stage, String peer, List<Target> targets) throws IOException {
        long rounds = stage.options().number("--rounds", 5, 1, 1000);
        Duration length = Duration.ofSeconds(stage.options().number("--seconds", 10, 1, 3600));
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 20, 1, 3600));
        stage.progress("measuring " + PUTS.word());
        for (Target target : targets) {
            target.put(warmUp);
        }
        for (int round = 0; round < rounds; round++) {
            for (Target target : targets) {
                Duration before = target.store().cluster().processorTime();
                Load.Result result = target.put(length);
                Duration used = target.store().cluster().processorTime().minus(before);
                stage.results().add(target.rate(), peer, result.perSecond());
                stage.results().add(target.cpu(), peer, used.toNanos() / 1e3 / result.succeeded());
            }
        }
    }
}
