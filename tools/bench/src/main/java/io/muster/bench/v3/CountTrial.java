package io.muster.bench.v3;

import io.muster.bench.StaticCluster;
import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The work of a new cluster under a [SteadyLoad]. Counts show gains that are smaller than the noise of a timed run.
final class CountTrial implements V3Trial {
    private static final Row LEADER_HEAP = Row.lower("count-heap-leader", "400 puts/s: KB allocated per put, leader");
    private static final Row FOLLOWER_HEAP = Row.lower("count-heap-follower", "  follower");
    private static final Row LEADER_SWITCHES = Row.lower("count-ctx-leader", "context switches per put, leader");
    private static final Row FOLLOWER_SWITCHES = Row.lower("count-ctx-follower", "  follower");
    private static final Row METHODS = Row.lower("count-methods", "methods compiled, leader");
    private static final Row CLASSES = Row.lower("count-classes", "classes loaded from jars, leader");

    @Override
    public List<Row> rows() {
        return List.of(LEADER_HEAP, FOLLOWER_HEAP, LEADER_SWITCHES, FOLLOWER_SWITCHES, METHODS, CLASSES);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 90, 1, 3600));
        stage.alternate(stage.rounds(1), (peer, server, folder) -> {
            stage.progress(peer + ": counting the work per put");
            try (StaticCluster cluster = Clusters.start(stage, peer, JvmOptions.added(JvmLog.OPTION, server), folder);
                    SteadyLoad load = new SteadyLoad(cluster)) {
                load.run(warmUp);
                count(stage, peer, cluster, load, folder);
                if (cluster.leader() != load.target()) {
                    throw new IllegalStateException("the leader of " + peer + " changed; repeat on a quieter machine");
                }
            }
        });
    }

    private static void count(Stage stage, String peer, StaticCluster cluster, SteadyLoad load, Path folder)
            throws IOException {
        long leader = cluster.process(load.target()).pid();
        long follower = cluster.process((load.target() + 1) % cluster.size()).pid();
        ContextSwitches leaderBefore = ContextSwitches.of(leader);
        ContextSwitches followerBefore = ContextSwitches.of(follower);
        Instant start = Instant.now();
        double puts = load.run(stage.roundLength(30)).puts();
        Instant end = Instant.now();

        Results results = stage.results();
        results.add(LEADER_SWITCHES, peer, ContextSwitches.of(leader).since(leaderBefore) / puts);
        results.add(FOLLOWER_SWITCHES, peer, ContextSwitches.of(follower).since(followerBefore) / puts);
        if (peer.startsWith("etcd")) {
            return;
        }
        JvmLog log = JvmLog.read(folder, leader);
        results.add(METHODS, peer, (double) log.methodsCompiled());
        results.add(CLASSES, peer, (double) log.classesFromJars());
        // Only these rows need a long period.
        if (stage.wants(LEADER_HEAP, FOLLOWER_HEAP)) {
            results.add(LEADER_HEAP, peer, log.kilobytesAllocated(start, end) / puts);
            results.add(FOLLOWER_HEAP, peer, JvmLog.read(folder, follower).kilobytesAllocated(start, end) / puts);
        }
    }
}
