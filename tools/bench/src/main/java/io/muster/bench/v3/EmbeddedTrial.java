package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.embedded.MusterCluster;
import io.muster.grpc.v3.PutRequest;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The time to the first v3 write of a new member: Muster embedded in this JVM, and etcd as a process.
final class EmbeddedTrial implements V3Trial {
    private static final Row START = Row.lower("embedded", "start to first v3 write, embedded or spawned, ms");
    private static final int WARM_UPS = 5;
    private static final int ROUNDS = 21;

    @Override
    public List<Row> rows() {
        return List.of(START);
    }

    @Override
    public void run(Stage stage) throws IOException {
        stage.alternate(WARM_UPS, EmbeddedTrial::millis);
        stage.alternate(
                ROUNDS, (peer, server, folder) -> stage.results().add(START, peer, millis(peer, server, folder)));
    }

    private static double millis(String peer, List<String> server, Path folder) throws IOException {
        Files.createDirectories(folder);
        long start = System.nanoTime();
        if (!peer.startsWith("etcd")) {
            try (MusterCluster cluster =
                    MusterCluster.builder().directory(folder).start()) {
                return firstWrite(cluster.clientUrls().getFirst().toString(), start);
            }
        }
        String url = "http://127.0.0.1:" + Ports.free();
        List<String> command = new ArrayList<>(server);
        command.addAll(List.of(
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=http://127.0.0.1:" + Ports.free()));
        try (var _ = ServerProcess.start("etcd", folder, Map.of(), command)) {
            return firstWrite(url, start);
        }
    }

    private static double firstWrite(String url, long start) {
        var put = List.of(PutRequest.newBuilder().setKey(KeySet.key(0)).build());
        Eventually.polling("a write", Duration.ofMillis(2))
                .ignoreExceptions()
                .until(() -> Load.run(url, 1, () -> Calls.sending(put.iterator()), () -> true)
                                .succeeded()
                        == 1);
        return (System.nanoTime() - start) / 1e6;
    }
}
