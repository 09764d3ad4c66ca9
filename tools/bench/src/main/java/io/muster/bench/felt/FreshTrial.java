package io.muster.bench.felt;

import io.muster.bench.Keys;
import io.muster.bench.ProcessStats;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Results;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A member of its own that has just started: its first writes, its memory while nobody asks for
/// anything, and with many keys.
final class FreshTrial implements Trial {
    private static final Row FIRST_WRITES = Row.lower("first-writes", "first 2,000 writes after startup, s");
    private static final Row MEMORY = Row.lower("memory", "RSS of an idle member, MB");
    private static final Row MEMORY_KEYS = Row.lower("memory-keys", "RSS with 200,000 keys of 1 KB, MB");
    private static final int WRITES = 2_000;
    private static final int ALTERNATIONS = 3;
    private static final Duration IDLE = Duration.ofSeconds(12);
    private static final Keys MANY = new Keys("/fill", 200_000, 1024);

    @Override
    public List<Row> rows() {
        return List.of(FIRST_WRITES, MEMORY, MEMORY_KEYS);
    }

    @Override
    public void run(Stage stage) throws IOException {
        if (stage.wants(FIRST_WRITES)) {
            stage.alternate(ALTERNATIONS, (peer, server, folder) -> stage.results()
                    .add(FIRST_WRITES, peer, firstWrites(server, folder)));
        }
        if (stage.wants(MEMORY, MEMORY_KEYS)) {
            stage.alternate(1, (peer, server, folder) -> memory(peer, server, folder, stage.results()));
        }
    }

    private static double firstWrites(List<String> server, Path folder) throws IOException {
        try (StaticCluster cluster = StaticCluster.start(server, folder, 1)) {
            URL key = URI.create(cluster.clientUrl(0) + "/v2/keys/first").toURL();
            long begun = System.nanoTime();
            for (int i = 0; i < WRITES; i++) {
                write(key);
            }
            return (System.nanoTime() - begun) / 1e9;
        }
    }

    // The oldest client of the JDK needs the least time of its own, and keeps its connection.
    private static void write(URL key) throws IOException {
        HttpURLConnection request = (HttpURLConnection) key.openConnection();
        request.setRequestMethod("PUT");
        request.setDoOutput(true);
        request.getOutputStream().write("value=1".getBytes(StandardCharsets.US_ASCII));
        try (var answer = request.getInputStream()) {
            answer.readAllBytes();
        }
    }

    private static void memory(String peer, List<String> server, Path folder, Results results) throws IOException {
        try (StaticCluster cluster = StaticCluster.start(server, folder, 1)) {
            Thread.sleep(IDLE);
            results.add(MEMORY, peer, residentMegabytes(cluster));
            MANY.write(cluster.client(0));
            results.add(MEMORY_KEYS, peer, residentMegabytes(cluster));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted beside an idle member", e);
        }
    }

    private static double residentMegabytes(StaticCluster cluster) throws IOException {
        return ProcessStats.residentBytes(cluster.process(0).pid()) / 1e6;
    }
}
