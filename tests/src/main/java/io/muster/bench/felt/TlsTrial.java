package io.muster.bench.felt;

import io.muster.bench.Certificate;
import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Clients with TLS at the leaders of two clusters in turn, while the other cluster is idle.
public final class TlsTrial implements Trial {
    private static final Row TLS_CONNECTIONS = Row.higher("tls-connections", "new TLS connections/s");
    private static final Row TLS_READS = Row.lower("tls-reads", "p99 read latency with TLS, ms");
    private static final int NEWCOMERS = 8;
    private static final int READERS = 64;
    private static final int ROUNDS = 3;
    private static final Duration WARM_UP = Duration.ofSeconds(6);
    private static final Duration LENGTH = Duration.ofSeconds(4);

    @Override
    public List<Row> rows() {
        return List.of(TLS_CONNECTIONS, TLS_READS);
    }

    @Override
    public void run(Stage stage) throws IOException {
        Path folder = Files.createDirectory(stage.data().resolve("tls"));
        Map<String, StaticCluster> clusters = new LinkedHashMap<>();
        try {
            Certificate.make(folder);
            stage.servers()
                    .forEach((peer, server) -> clusters.put(
                            peer,
                            StaticCluster.startSecured(server, folder.resolve("c" + clusters.size()), folder, 3)));
            Map<String, TlsClients> clients = new LinkedHashMap<>();
            for (Map.Entry<String, StaticCluster> each : clusters.entrySet()) {
                StaticCluster cluster = each.getValue();
                var _ = cluster.leaderClient().set("/felt", "x".repeat(100));
                URI leader = URI.create(cluster.securedUrl(cluster.leader()));
                clients.put(each.getKey(), new TlsClients(folder.resolve("cert.pem"), leader, "/v2/keys/felt"));
            }
            measure(clients, stage.results());
        } finally {
            clusters.values().forEach(StaticCluster::close);
            Directories.delete(folder);
        }
    }

    private static void measure(Map<String, TlsClients> clients, Results results) {
        for (TlsClients each : clients.values()) {
            var _ = each.connectionsPerSecond(NEWCOMERS, WARM_UP);
            var _ = each.p99Millis(READERS, WARM_UP);
        }
        for (int round = 0; round < ROUNDS; round++) {
            clients.forEach((peer, each) -> {
                results.add(TLS_CONNECTIONS, peer, each.connectionsPerSecond(NEWCOMERS, LENGTH));
                results.add(TLS_READS, peer, each.p99Millis(READERS, LENGTH));
            });
        }
    }
}
