package io.muster.bench.v3;

import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/// New clusters behind a real `kube-apiserver`.
final class KubernetesTrial implements V3Trial {
    private static final int CLIENTS = 16;
    private static final int UNMEASURED = 500;
    private static final int OBJECTS = 5000;
    private static final Row RATE = Row.higher("kube", "Kubernetes creates/s on a new cluster");
    private static final Row CPU = Row.lower("kube-cpu", "  CPU time of the members since their start, s");
    private static final Row MEMORY = Row.lower("kube-memory", "  RSS of the largest member, MB");

    @Override
    public List<Row> rows() {
        return List.of(RATE, CPU, MEMORY);
    }

    @Override
    public List<String> options() {
        return List.of("--apiserver=PROGRAM", "--rounds=N", Stage.SECURE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        Path program = stage.options().text("--apiserver").map(Path::of).orElse(null);
        if (program == null) {
            stage.progress("skipping kube: give the path of kube-apiserver with --apiserver");
            return;
        }
        if (!Files.isRegularFile(program) || !Files.isExecutable(program)) {
            throw new IllegalArgumentException(
                    "--apiserver: " + program + " is no executable; give the path of kube-apiserver");
        }
        stage.alternate(stage.rounds(5), (peer, server, folder) -> {
            try (StaticCluster cluster = Clusters.start(stage, peer, server, folder);
                    var api = new KubeApiServer(
                            program.toAbsolutePath(),
                            IntStream.range(0, 3).mapToObj(cluster::clientUrl).toList(),
                            stage.isSecure() ? Credentials.forApiServer(folder) : List.of(),
                            folder)) {
                api.awaitReady();
                create(api, 0, UNMEASURED);
                long start = System.nanoTime();
                create(api, UNMEASURED, UNMEASURED + OBJECTS);
                double rate = OBJECTS * 1e9 / (System.nanoTime() - start);
                stage.results().add(RATE, peer, rate);
                stage.results().add(CPU, peer, cluster.processorTime().toMillis() / 1e3);
                stage.results().add(MEMORY, peer, cluster.largestResidentMegabytes());
                stage.progress("kube, " + peer + ": " + Math.round(rate));
            }
        });
    }

    private static void create(KubeApiServer api, int from, int to) {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            try {
                IntStream.range(from, to)
                        .mapToObj(number -> CompletableFuture.runAsync(() -> api.create(number), clients))
                        .toList()
                        .forEach(CompletableFuture::join);
            } finally {
                clients.shutdownNow();
            }
        }
    }
}
