package io.muster.bench.v3;

import io.muster.bench.Latencies;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/// 200 puts/s of 1 KB through the JSON gateway, from 12 clients that are spread over the members. A client repeats a
/// failed put at the next member. Latency counts from when a put was due, so a stall shows in every delayed put.
final class FailoverLoad implements AutoCloseable {
    private static final int CLIENTS = 12;
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos() / 200;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);
    private static final Duration PUT_LIMIT = Duration.ofMinutes(2);

    private final StaticCluster cluster;
    private final long start = System.nanoTime();
    private final long warmUpNanos;
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<List<Duration>>> clients = new ArrayList<>();
    private volatile long lengthNanos = Long.MAX_VALUE;

    /// Starts the clients. Puts that are due within `warmUp` are not measured.
    FailoverLoad(StaticCluster cluster, Duration warmUp) {
        this.cluster = cluster;
        this.warmUpNanos = warmUp.toNanos();
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            clients.add(threads.submit(() -> runClient(number)));
        }
    }

    /// Waits for all puts that are due by now, because leaving them out would hide the slowest.
    ///
    /// @throws IllegalStateException if no member acknowledged a put
    Latencies finish() throws InterruptedException {
        lengthNanos = elapsedNanos();
        List<Duration> latencies = new ArrayList<>();
        for (Future<List<Duration>> client : clients) {
            try {
                latencies.addAll(client.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException("a client failed: " + e.getCause(), e);
            }
        }
        return Latencies.of(latencies);
    }

    private List<Duration> runClient(int number) throws InterruptedException {
        String request = request(number);
        List<Duration> latencies = new ArrayList<>();
        int member = number % cluster.size();
        for (long due = number * INTERVAL_NANOS; due < lengthNanos; due += CLIENTS * INTERVAL_NANOS) {
            Latencies.awaitDue(start + due);
            while (!acknowledges(cluster.client(member), request)) {
                if (elapsedNanos() - due > PUT_LIMIT.toNanos()) {
                    throw new IllegalStateException("no member took a put within " + PUT_LIMIT.toSeconds() + " s");
                }
                member = (member + 1) % cluster.size();
                Thread.sleep(RETRY_PAUSE);
            }
            if (due >= warmUpNanos) {
                latencies.add(Duration.ofNanos(elapsedNanos() - due));
            }
        }
        return latencies;
    }

    private static String request(int number) {
        byte[] value = new byte[1024];
        ThreadLocalRandom.current().nextBytes(value);
        Base64.Encoder base64 = Base64.getEncoder();
        return "{\"key\":\"%s\",\"value\":\"%s\"}"
                .formatted(base64.encodeToString(KeySet.key(number).toByteArray()), base64.encodeToString(value));
    }

    private static boolean acknowledges(V2Client member, String request) {
        try {
            return member.postJson("/v3/kv/put", request).ok();
        } catch (IOException _) {
            return false;
        }
    }

    private long elapsedNanos() {
        return System.nanoTime() - start;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
