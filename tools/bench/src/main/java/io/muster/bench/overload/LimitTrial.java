package io.muster.bench.overload;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.Latencies;
import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/// The latency of normal clients alone, during the flood of one user, and during that flood with a request limit.
record LimitTrial(URI server, HttpClient http) {

    private static final int RATE = 50;
    private static final Duration START_POLL = Duration.ofMillis(100);

    /// Runs the trial on a member of its own, and prints the results.
    ///
    /// @param clients the number of requests that the flood keeps open
    static void run(OverloadBench.Plan plan, int clients, PrintStream out) throws IOException, InterruptedException {
        Files.createDirectories(plan.directory());
        Path data = Files.createTempDirectory(plan.directory(), "overload-limit-");
        List<String> program =
                List.of(Image.current().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(program, data, 1);
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            new LimitTrial(URI.create(cluster.clientUrl(0)), http).measure(plan, clients, out);
        } finally {
            Directories.delete(data);
        }
    }

    private void measure(OverloadBench.Plan plan, int clients, PrintStream out)
            throws IOException, InterruptedException {
        enableUsers();
        try (NormalClients normal = new NormalClients(server)) {
            // The member compiles all three paths first.
            try (FloodProcess flood = startFlood(clients, plan, normal)) {
                var _ = normal.work(plan.warmUp().dividedBy(2));
                limit();
                var _ = normal.work(plan.warmUp().dividedBy(2));
                var _ = flood.end();
            }
            send("root", "POST", "/muster/limits/remove", "{\"name\":\"flood\"}");
            Latencies quiet = normal.work(plan.each());
            out.println("quiet, with authentication: " + quiet);
            for (boolean limited : List.of(false, true)) {
                if (limited) {
                    limit();
                }
                try (FloodProcess flood = startFlood(clients, plan, normal)) {
                    Latencies latencies = normal.work(plan.each());
                    out.printf(
                            "%d × writes of one user, %s (%s): %s, p99 %.1f× quiet%n",
                            clients,
                            limited ? "limited to " + RATE + "/s" : "no limit",
                            flood.end(),
                            latencies,
                            (double) latencies.percentile(99).toNanos()
                                    / quiet.percentile(99).toNanos());
                }
            }
        }
    }

    // The normal clients are guests.
    private void enableUsers() throws IOException, InterruptedException {
        send("", "PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"root\"}");
        send("", "PUT", "/v2/auth/enable", "");
        send(
                "root",
                "PUT",
                "/v2/auth/users/flood",
                "{\"user\":\"flood\",\"password\":\"flood\",\"roles\":[\"guest\"]}");
        // The member remembers a proven password.
        send("flood", "GET", "/v2/keys/", "");
    }

    private void limit() throws IOException, InterruptedException {
        send("root", "POST", "/muster/limits/set", "{\"name\":\"flood\",\"perSecond\":" + RATE + "}");
    }

    private FloodProcess startFlood(int clients, OverloadBench.Plan plan, NormalClients normal)
            throws IOException, InterruptedException {
        FloodProcess flood = FloodProcess.start(NamedFlood.class, server, basic("flood"), clients, plan.nice());
        try {
            while (flood.isStarting()) {
                var _ = normal.work(START_POLL);
            }
            return flood;
        } catch (IOException | InterruptedException | RuntimeException e) {
            flood.close();
            throw e;
        }
    }

    /// Sends a request that must succeed.
    ///
    /// @param user empty for none
    private void send(String user, String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        if (!user.isEmpty()) {
            request.header("Authorization", basic(user));
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IllegalStateException(method + " " + path + " failed: " + response.body());
        }
    }

    // Each password is its user's name.
    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + user).getBytes(StandardCharsets.UTF_8));
    }
}
