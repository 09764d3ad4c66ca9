package io.muster.bench.discovery;

import io.muster.bench.watch.CrowdProcess;
import io.muster.bench.watch.ServerStats;
import io.muster.bench.watch.WatchKind;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// The cost of waiting nodes, three at each token, and the time until all of them get the event of a
/// registration.
record WaitingNodesBench(DiscoveryOptions options, PrintStream out) {
    private static final int NODES_A_TOKEN = 3;
    private static final int PROCESSES = 2;
    private static final String HEAP = "-Xmx1g";

    private static final int FEWER_BY_GRPC = 3;

    void measure(Path folder) throws IOException {
        measure(
                folder,
                WatchKind.POLL,
                "with the token's URL",
                options.waiting(),
                token -> "/" + token + "?recursive=true&wait=true");
        measure(
                Files.createDirectories(folder.resolve("grpc")),
                WatchKind.GRPC,
                "with the token, as etcd 3.6 does,",
                options.waiting() / FEWER_BY_GRPC,
                token -> "/_etcd/registry/" + token + "/members");
    }

    /// @param path what a node of a token watches
    private void measure(Path folder, WatchKind kind, String how, int nodes, UnaryOperator<String> path)
            throws IOException {
        try (DiscoveryService service = DiscoveryService.ours(folder, HEAP)) {
            ServerStats sight = new ServerStats(service.process().pid(), service.client());
            List<String> tokens = service.tokens(nodes / NODES_A_TOKEN);
            Path paths = Files.write(
                    folder.resolve("paths"), tokens.stream().map(path).toList());
            double heapBefore = sight.liveHeapBytes().orElse(0);
            double residentBefore = sight.residentBytes();
            List<CrowdProcess> crowds = new ArrayList<>();
            try {
                Duration opened = Duration.ZERO;
                for (int i = 0; i < PROCESSES; i++) {
                    CrowdProcess crowd =
                            CrowdProcess.start(URI.create(service.client().base()));
                    crowds.add(crowd);
                    crowd.follow(paths);
                    opened = opened.plus(crowd.open(kind, nodes / PROCESSES));
                }
                double heap = sight.liveHeapBytes().orElse(0) - heapBefore;
                double resident = sight.residentBytes() - residentBefore;
                long begun = System.nanoTime();
                List<CompletableFuture<Duration>> notified = crowds.stream()
                        .map(crowd -> CompletableFuture.supplyAsync(crowd::hear))
                        .toList();
                service.register(tokens);
                Duration registered = Duration.ofNanos(System.nanoTime() - begun);
                notified.forEach(CompletableFuture::join);
                Duration all = Duration.ofNanos(System.nanoTime() - begun);
                out.printf(
                        Locale.ROOT,
                        "%n%,d nodes wait %s at %,d tokens, clients in %d processes, one server with %s%n"
                                + "  all wait after, s                     %8.1f%n"
                                + "  live heap a node, KB                  %8.2f%n"
                                + "  resident memory a node, KB            %8.2f%n"
                                + "  a member registered at each after, s  %8.2f%n"
                                + "  the last node has heard after, s      %8.2f%n",
                        nodes,
                        how,
                        tokens.size(),
                        PROCESSES,
                        HEAP,
                        opened.toMillis() / 1e3,
                        heap / nodes / 1024,
                        resident / nodes / 1024,
                        registered.toMillis() / 1e3,
                        all.toMillis() / 1e3);
            } finally {
                crowds.forEach(CrowdProcess::close);
            }
        }
    }
}
