package io.muster.bench.v3;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Clients that repeat a small request beside a large load, each on its own connection and thread. They pause between
/// requests, so that a server that answers them promptly does not get much more work for it.
final class Bystanders implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Queue<Double> millis = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean stopped;

    /// Returns once all clients are connected.
    ///
    /// @param check throws if a response is wrong
    <T extends Message> Bystanders(WorkloadRun run, int count, Message request, Class<T> type, Consumer<T> check) {
        for (int i = 0; i < count; i++) {
            V3Channel channel = run.newChannel();
            run.attempt(channel, request, type).ifPresent(check);
            Runnable client = () -> {
                try (channel) {
                    do {
                        LockSupport.parkNanos(PAUSE.toNanos());
                        long start = System.nanoTime();
                        run.attempt(channel, request, type).ifPresent(check);
                        millis.add(WorkloadRun.millisSince(start));
                    } while (!stopped);
                }
            };
            clients.add(CompletableFuture.runAsync(client, Thread.ofPlatform().daemon()::start));
        }
    }

    /// Stops the clients, and returns the median and the highest latency in milliseconds, including failed requests.
    List<Double> finish() {
        close();
        List<Double> sorted = millis.stream().sorted().toList();
        return List.of(sorted.get(sorted.size() / 2), sorted.getLast());
    }

    @Override
    public void close() {
        stopped = true;
        clients.forEach(CompletableFuture::join);
    }
}
