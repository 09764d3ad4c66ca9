package io.muster.bench.v3;

import io.muster.bench.StaticCluster;
import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The first two minutes of new clusters under a [SteadyLoad], in six periods.
final class SteadyTrial implements V3Trial {
    private static final int PERIODS = 6;
    private static final Row FIRST_CPU =
            Row.lower("steady-first-cpu", "400 puts/s, first 20 s: server CPU per put, us");
    private static final Row FIRST_P99 = Row.lower("steady-first-p99", "  p99 latency, ms");
    private static final Row CPU = Row.lower("steady-cpu", "after two minutes: server CPU per put, us");
    private static final Row P99 = Row.lower("steady-p99", "  p99 latency, ms");
    private static final Row MEMORY = Row.lower("steady-memory", "  RSS of the largest member, MB");
    private static final Row SMALL_RAM = Row.lower("ram-24g", "RSS after 40 s with -XX:MaxRAM=24g, MB");
    private static final Row LARGE_RAM = Row.lower("ram-256g", "  with -XX:MaxRAM=256g, MB");

    @Override
    public List<Row> rows() {
        return List.of(FIRST_CPU, FIRST_P99, CPU, P99, MEMORY, SMALL_RAM, LARGE_RAM);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        Results results = stage.results();
        stage.alternate(stage.rounds(5), (peer, server, folder) -> {
            boolean ours = peer.equals(results.peers().getFirst());
            if (stage.wants(FIRST_CPU, FIRST_P99, CPU, P99, MEMORY) || (ours && stage.wants(SMALL_RAM))) {
                int count = stage.wants(CPU, P99, MEMORY) ? PERIODS : 2;
                List<SteadyLoad.Period> periods =
                        measure(stage, peer, withRam("24g", server), folder.resolve("usual"), count);
                results.add(FIRST_CPU, peer, periods.getFirst().cpuMicrosPerPut());
                results.add(FIRST_P99, peer, periods.getFirst().p99Millis());
                results.add(SMALL_RAM, peer, periods.get(1).megabytes());
                results.add(CPU, peer, periods.getLast().cpuMicrosPerPut());
                results.add(P99, peer, periods.getLast().p99Millis());
                results.add(MEMORY, peer, periods.getLast().megabytes());
            }
            if (ours && stage.wants(LARGE_RAM)) {
                List<SteadyLoad.Period> periods =
                        measure(stage, peer, withRam("256g", server), folder.resolve("large"), 2);
                results.add(LARGE_RAM, peer, periods.getLast().megabytes());
            }
        });
    }

    private static List<SteadyLoad.Period> measure(
            Stage stage, String peer, List<String> server, Path folder, int count) throws IOException {
        List<SteadyLoad.Period> periods = new ArrayList<>();
        try (StaticCluster cluster = Clusters.start(stage, peer, server, folder);
                SteadyLoad load = new SteadyLoad(cluster)) {
            while (periods.size() < count) {
                SteadyLoad.Period period = load.run(stage.roundLength(20));
                periods.add(period);
                stage.progress(String.format(
                        Locale.ROOT,
                        "%s, period %d of %d: %.0f us per put, p99 %.1f ms, %.0f MB",
                        peer,
                        periods.size(),
                        count,
                        period.cpuMicrosPerPut(),
                        period.p99Millis(),
                        period.megabytes()));
            }
        }
        return periods;
    }

    private static List<String> withRam(String size, List<String> server) {
        return JvmOptions.added("-XX:MaxRAM=" + size, server);
    }
}
