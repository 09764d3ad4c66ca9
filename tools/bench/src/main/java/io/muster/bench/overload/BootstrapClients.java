package io.muster.bench.overload;

import io.muster.bench.Latencies;
import io.muster.testing.WireClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The normal clients of a discovery service. Each creates a token, lets one node wait and registers another. It
/// repeats this at a steady pace.
///
/// @param addresses the beginning of their addresses, such as `127.0.1.`; each has a limit of tokens an hour
record BootstrapClients(URI service, String addresses) {
    private static final int CLIENTS = 8;
    private static final Duration PACE = Duration.ofMillis(500);

    /// The results of these clients.
    ///
    /// @param latencies of all answers; for a waiting node it starts at the registration
    /// @param registered the paths of acknowledged registrations
    record Result(Latencies latencies, List<String> registered) {}

    /// Creates a token, and returns its path.
    static String newToken(WireClient client) throws IOException {
        String url = client.exchange("GET", "/new?size=3").required().body();
        return url.substring(url.lastIndexOf('/'));
    }

    static WireClient.Answer put(WireClient client, String path, String value) throws IOException {
        return client.exchange("PUT", path, "value=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
    }

    /// Runs the clients for some time.
    ///
    /// @throws IllegalStateException when a request is rejected or its connection closed
    Result work(Duration time) throws InterruptedException {
        List<Callable<Result>> work = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            String own = addresses + (i + 1);
            work.add(() -> work(own, time));
        }
        List<Duration> took = new ArrayList<>();
        List<String> registered = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (Future<Result> done : threads.invokeAll(work)) {
                took.addAll(done.get().latencies().sorted());
                registered.addAll(done.get().registered());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a normal client was not served: " + e.getCause(), e);
        }
        return new Result(Latencies.of(took), registered);
    }

    private Result work(String own, Duration time) throws IOException, InterruptedException {
        List<Duration> took = new ArrayList<>();
        List<String> registered = new ArrayList<>();
        long begun = System.nanoTime();
        try (WireClient registering = WireClient.from(own, service);
                WireClient waiting = WireClient.from(own, service)) {
            for (long step = 0; System.nanoTime() - begun < time.toNanos(); step++) {
                long due = begun + step * PACE.toNanos();
                Latencies.awaitDue(due);
                String url =
                        registering.exchange("GET", "/new?size=2").required().body();
                took.add(Duration.ofNanos(System.nanoTime() - due));
                String token = url.substring(url.lastIndexOf('/'));
                // This gets the event in either order of the watch and the registration.
                waiting.sendGet(token + "?wait=true&recursive=true&waitIndex=1", Map.of());
                long asked = System.nanoTime();
                put(registering, token + "/a1?prevExist=false", "n1=http://10.0.0.1:2380")
                        .required();
                took.add(Duration.ofNanos(System.nanoTime() - asked));
                waiting.answer("GET").required();
                took.add(Duration.ofNanos(System.nanoTime() - asked));
                registered.add(token + "/a1");
            }
        }
        return new Result(Latencies.of(took), registered);
    }
}
