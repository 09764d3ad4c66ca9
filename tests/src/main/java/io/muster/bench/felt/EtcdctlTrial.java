package io.muster.bench.felt;

import io.muster.bench.EtcdctlBench;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Both commands, in turn, with one member of ours.
final class EtcdctlTrial implements Trial {
    private static final Row ETCDCTL = Row.lower("etcdctl", "etcdctl get, ms");
    private static final int ROUNDS = 25;

    @Override
    public List<Row> rows() {
        return List.of(ETCDCTL);
    }

    @Override
    public void run(Stage stage) throws IOException {
        List<String> peers = stage.results().peers();
        Map<String, String> programs = new LinkedHashMap<>();
        programs.put(peers.getFirst(), stage.image().program("etcdctl").toString());
        if (peers.size() == 2) {
            EtcdctlBench.original().ifPresent(path -> programs.put(peers.getLast(), path.toString()));
        }
        List<String> server = List.of(stage.image().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(server, stage.data().resolve("etcdctl"), 1)) {
            cluster.client(0).set("/bench", "value");
            EtcdctlBench.measure(programs, ROUNDS, "get /bench", cluster.clientUrl(0))
                    .forEach((peer, times) ->
                            times.forEach(time -> stage.results().add(ETCDCTL, peer, time)));
        }
    }
}
