package io.muster.bench.v3;

import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// 400 puts/s of 1 KB from 16 clients at the leader, with a watch on each member. Each client has one put in
/// flight, and catches up with the timetable after a delay.
final class SteadyLoad implements AutoCloseable {
    private static final int CLIENTS = 16;
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos() / 400;

    private final StaticCluster cluster;
    private final int target;
    private final GrpcLoop loop = new GrpcLoop();
    private final List<GrpcConnection> connections = new ArrayList<>();
    private final List<Watchers> watchers = new ArrayList<>();
    private final Load.Client putter = new KeySet(1000, 1024).putter();
    private long acknowledged;
    private int inFlight;

    record Period(int puts, double cpuMicrosPerPut, double p99Millis, double megabytes) {}

    SteadyLoad(StaticCluster cluster) throws IOException {
        this.cluster = cluster;
        for (int i = 0; i < cluster.size(); i++) {
            watchers.add(Watchers.open(loop, cluster.clientUrl(i), new Watchers.Layout(1, 1, 1), _ -> "/bench/"));
        }
        target = cluster.leader();
        for (int i = 0; i < CLIENTS; i++) {
            connections.add(loop.connect(cluster.clientUrl(target)));
        }
    }

    /// The member that gets the puts, which was the leader at the start.
    int target() {
        return target;
    }

    /// @throws IllegalStateException if a put fails
    Period run(Duration length) throws IOException {
        long[] latencies = new long[Math.toIntExact(length.toNanos() / INTERVAL_NANOS)];
        long expected = acknowledged + latencies.length;
        Duration cpuBefore = cluster.processorTime();
        long start = System.nanoTime();
        for (int i = 0; i < latencies.length; i++) {
            for (long wait; (wait = start + i * INTERVAL_NANOS - System.nanoTime()) > 0; ) {
                loop.poll(Duration.ofNanos(wait));
            }
            loop.pollUntil(() -> inFlight < CLIENTS);
            put(i, latencies);
        }
        loop.pollUntil(() -> inFlight == 0);
        if (acknowledged != expected) {
            throw new IllegalStateException(expected - acknowledged + " puts of the steady load failed");
        }
        loop.pollUntil(() -> watchers.stream().allMatch(watch -> watch.events() == expected));
        Duration cpu = cluster.processorTime().minus(cpuBefore);
        Arrays.sort(latencies);
        return new Period(
                latencies.length,
                cpu.toNanos() / 1e3 / latencies.length,
                latencies[latencies.length * 99 / 100] / 1e6,
                cluster.largestResidentMegabytes());
    }

    private void put(int number, long[] latencies) {
        long sent = System.nanoTime();
        inFlight++;
        var listener = new GrpcConnection.Listener() {
            @Override
            public void onMessage(ByteBuffer message) {
                latencies[number] = System.nanoTime() - sent;
                acknowledged++;
            }

            @Override
            public void onEnd() {
                inFlight--;
            }
        };
        connections
                .get(number % CLIENTS)
                .open("/etcdserverpb.KV/Put", listener)
                .sendLast(Objects.requireNonNull(putter.next()));
    }

    @Override
    public void close() throws IOException {
        loop.close();
    }
}
