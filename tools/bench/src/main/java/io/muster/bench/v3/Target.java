package io.muster.bench.v3;

import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Three members of one of the compared servers, with 100,000 keys.
record Target(String peer, StaticCluster cluster, KeySet keys) {
    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 256;

    interface Measurement {
        void take(List<Target> targets) throws IOException;
    }

    /// Runs a cluster of each server during a measurement.
    static void withEach(Stage stage, Measurement measurement) throws IOException {
        withEach(stage, Duration.ZERO, measurement);
    }

    /// The same with this round-trip time between the members.
    static void withEach(Stage stage, Duration roundTrip, Measurement measurement) throws IOException {
        Path folder = Files.createDirectory(stage.data().resolve("targets"));
        List<Target> targets = new ArrayList<>();
        try {
            for (var server : stage.servers().entrySet()) {
                stage.progress("writing " + KEYS + " keys to " + server.getKey());
                Path data = folder.resolve("cluster" + targets.size());
                StaticCluster cluster = roundTrip.isZero()
                        ? Clusters.start(stage, server.getKey(), server.getValue(), data)
                        : StaticCluster.startDistant(server.getValue(), data, 3, roundTrip);
                Target target = new Target(server.getKey(), cluster, new KeySet(KEYS, VALUE_BYTES));
                targets.add(target);
                target.keys().fill(target.leaderUrl(), _ -> {});
            }
            measurement.take(targets);
        } finally {
            targets.forEach(target -> target.cluster().close());
            Directories.delete(folder);
        }
    }

    String leaderUrl() {
        return cluster.clientUrl(cluster.leader());
    }

    Duration settledProcessorTime() {
        return Clusters.settledProcessorTime(cluster);
    }
}
