package io.muster.bench.v3;

import io.muster.bench.EtcdctlBench;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `etcdctl get` of each program with each API, in turn, at one member of ours.
final class GetCommandTrial implements Trial {
    private static final Row V3 = Row.lower("etcdctl", "etcdctl get, ms");
    private static final Row V2 = Row.lower("etcdctl-v2", "  with ETCDCTL_API=2, ms");
    private static final int WARM_UP = 10;
    private static final int ROUNDS = 25;

    @Override
    public List<Row> rows() {
        return List.of(V3, V2);
    }

    @Override
    public void run(Stage stage) throws IOException {
        List<String> peers = stage.results().peers();
        String ours = stage.image().program("etcdctl").toString();
        Map<String, String> programs = new LinkedHashMap<>();
        programs.put(peers.getFirst(), ours);
        if (peers.size() == 2) {
            EtcdctlBench.original().ifPresent(path -> programs.put(peers.getLast(), path.toString()));
        }
        List<String> server = List.of(stage.image().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(server, stage.data().resolve("etcdctl"), 1)) {
            String url = cluster.clientUrl(0);
            cluster.client(0).set("/bench", "value");
            var _ = EtcdctlBench.millis(List.of(ours, "--command-timeout=1m", "put", "/bench", "value"), 3, url);
            for (int round = -WARM_UP; round < ROUNDS; round++) {
                for (Map.Entry<String, String> program : programs.entrySet()) {
                    for (Row row : rows()) {
                        List<String> command = List.of(program.getValue(), "get", "/bench");
                        double millis = EtcdctlBench.millis(command, row.equals(V3) ? 3 : 2, url);
                        if (round >= 0) {
                            stage.results().add(row, program.getKey(), millis);
                        }
                    }
                }
            }
        }
    }
}
