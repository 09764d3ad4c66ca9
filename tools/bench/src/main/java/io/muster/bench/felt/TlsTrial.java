package io.muster.bench.felt;

import io.muster.bench.Certificate;
import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import io.muster.http.crypto.NativeProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Clients with TLS at the leaders of two clusters in turn, while the other cluster is idle.
public final class TlsTrial implements Trial {
    private static final Row CONNECTIONS = Row.higher("tls-connections", "new TLS connections/s");
    private static final Row CPU = Row.lower("tls-connections-cpu", "  server CPU per connection, us");
    private static final Row READS = Row.lower("tls-reads", "p99 read latency with TLS, ms");
    private static final int NEWCOMERS = 8;
    private static final int READERS = 64;

    private final List<Row> rows;
    private final int warmUpSeconds;
    private final int rounds;

    private TlsTrial(List<Row> rows, int warmUpSeconds, int rounds) {
        this.rows = rows;
        this.warmUpSeconds = warmUpSeconds;
        this.rounds = rounds;
    }

    static TlsTrial soonAfterStart() {
        return new TlsTrial(List.of(CONNECTIONS, READS), 6, 3);
    }

    /// The rows of `./muster bench v3`.
    public static TlsTrial warm() {
        return new TlsTrial(List.of(CONNECTIONS, CPU), 60, 5);
    }

    @Override
    public List<Row> rows() {
        return rows;
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS");
    }

    @Override
    public void run(Stage stage) throws IOException {
        // Otherwise the clients would need several times as much CPU as either server.
        NativeProvider.install();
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
            measure(stage, clusters, clients);
        } finally {
            clusters.values().forEach(StaticCluster::close);
            Directories.delete(folder);
        }
    }

    private void measure(Stage stage, Map<String, StaticCluster> clusters, Map<String, TlsClients> clients) {
        long count = stage.options().number("--rounds", rounds, 1, 1000);
        Duration length = Duration.ofSeconds(stage.options().number("--seconds", 4, 1, 3600));
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", warmUpSeconds, 1, 3600));
        clients.forEach((peer, each) -> {
            stage.progress("warming up " + peer + " with TLS connections");
            var _ = each.connectionsPerSecond(NEWCOMERS, warmUp);
            if (stage.wants(READS)) {
                var _ = each.p99Millis(READERS, warmUp);
            }
        });
        for (int round = 0; round < count; round++) {
            clusters.forEach((peer, cluster) -> {
                TlsClients each = Objects.requireNonNull(clients.get(peer));
                Duration before = cluster.processorTime();
                double rate = each.connectionsPerSecond(NEWCOMERS, length);
                double micros = cluster.processorTime().minus(before).toNanos() / 1e3;
                stage.results().add(CONNECTIONS, peer, rate);
                stage.results().add(CPU, peer, micros / (rate * length.toSeconds()));
                if (stage.wants(READS)) {
                    stage.results().add(READS, peer, each.p99Millis(READERS, length));
                }
            });
        }
    }
}
