package io.muster.bench.felt;

import io.muster.bench.Certificate;
import io.muster.bench.Figures;
import io.muster.bench.Keys;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.bench.Wrk;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The same load on three members without TLS, then on three with TLS on the client and peer ports.
final class TlsCostTrial implements Trial {
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final List<Load> LOADS = List.of(
            Load.of("write", "writes", 64), Load.of("read", "reads", 64), Load.of("handshake", "connections", 8));

    private record Load(String script, int clients, Row plain, Row tls, Row share) {
        static Load of(String script, String word, int clients) {
            return new Load(
                    script,
                    clients,
                    Row.higher(word + "-plain", word + "/s without TLS, " + clients + " clients"),
                    Row.higher(word + "-tls", "  with TLS"),
                    Row.higher(word + "-share", "  with TLS, % of the rate without"));
        }

        Stream<Row> rows() {
            return Stream.of(plain, tls, share);
        }
    }

    @Override
    public List<Row> rows() {
        return LOADS.stream().flatMap(Load::rows).toList();
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N");
    }

    @Override
    public void run(Stage stage) throws IOException {
        List<Load> loads = LOADS.stream()
                .filter(load -> load.rows().anyMatch(stage::wants))
                .toList();
        int rounds = stage.rounds(3);
        Duration length = stage.roundLength(5);
        Wrk wrk = new Wrk(stage.data().resolve("scripts"));
        Certificate.make(stage.data());
        stage.alternate(1, (peer, server, folder) -> {
            List<Double> plain;
            try (StaticCluster cluster = StaticCluster.start(server, folder.resolve("plain"), 3)) {
                Keys.OF_WRK.write(cluster.leaderClient());
                plain = rates(wrk, loads, cluster.leaderClient(), rounds, length);
            }
            List<Double> tls;
            try (StaticCluster cluster = StaticCluster.startSecured(server, folder.resolve("tls"), stage.data(), 3)) {
                Keys.OF_WRK.write(cluster.leaderClient());
                tls = rates(wrk, loads, new V2Client(cluster.securedUrl(cluster.leader())), rounds, length);
            }
            for (int i = 0; i < loads.size(); i++) {
                stage.results().add(loads.get(i).plain(), peer, plain.get(i));
                stage.results().add(loads.get(i).tls(), peer, tls.get(i));
                stage.results().add(loads.get(i).share(), peer, 100 * tls.get(i) / plain.get(i));
            }
        });
    }

    /// The median rate of each load.
    private static List<Double> rates(Wrk wrk, List<Load> loads, V2Client leader, int rounds, Duration length) {
        loads.forEach(load -> wrk.run(load.script(), "", leader, load.clients(), 1, WARM_UP));
        List<Double> rates = new ArrayList<>();
        for (Load load : loads) {
            Figures figures = new Figures();
            for (int round = 0; round < rounds; round++) {
                figures.add(wrk.run(load.script(), "", leader, load.clients(), 1, length));
            }
            rates.add(figures.medianPerSecond());
        }
        return rates;
    }
}
