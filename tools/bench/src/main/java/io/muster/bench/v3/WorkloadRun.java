package io.muster.bench.v3;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// One run of a [Workload]: its cluster, keys and size. Calls may be made from any thread.
final class WorkloadRun implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Duration POLL_PAUSE = Duration.ofMillis(10);

    private final WorkloadCluster cluster;
    private final double scale;
    private final boolean warmUp;
    private final Consumer<String> failures;
    private final String url;
    private final String prefix;
    private final V3Channel channel;

    /// @param scale 1 for the normal size
    /// @param failures receives the reason of each failed request, from any thread
    WorkloadRun(WorkloadCluster cluster, double scale, boolean warmUp, Consumer<String> failures) {
        this.cluster = cluster;
        this.scale = scale;
        this.warmUp = warmUp;
        this.failures = failures;
        this.url = cluster.leaderUrl();
        this.prefix = cluster.unusedPrefix();
        this.channel = newChannel();
    }

    /// The member that led when the run began.
    String url() {
        return url;
    }

    V3Channel newChannel() {
        return V3Channel.plain(url, LIMIT);
    }

    /// Whether the figures are discarded.
    boolean isWarmUp() {
        return warmUp;
    }

    int scaled(int normal) {
        return (int) Math.max(1, Math.round(normal * scale));
    }

    /// Keys that only this run uses.
    NumberedKeys keys(String name, int count, int valueBytes) {
        return new NumberedKeys(prefix + name + "/", count, valueBytes);
    }

    /// Writes keys, and waits until that no longer disturbs a measurement.
    void fill(NumberedKeys keys, int batch, long lease) throws IOException {
        failed(keys.fill(url, batch, lease), "a transaction of the fill");
        settle();
    }

    void settle() {
        if (!warmUp) {
            cluster.settle();
        }
    }

    void failed(long count, String reason) {
        for (long i = 0; i < count; i++) {
            failures.accept(reason);
        }
    }

    /// Makes a call, and returns nothing if it fails.
    <T extends Message> Optional<T> attempt(Message request, Class<T> type) {
        return attempt(channel, request, type);
    }

    <T extends Message> Optional<T> attempt(V3Channel through, Message request, Class<T> type) {
        V3Channel.Reply reply = through.call(request).join();
        if (reply instanceof V3Channel.Reply.Response(Message response)) {
            return Optional.of(type.cast(response));
        }
        cluster.requireAlive();
        failed(1, request.getClass().getSimpleName() + ": " + reply);
        return Optional.empty();
    }

    /// Makes a call without which the run cannot continue.
    <T extends Message> T call(Message request, Class<T> type) {
        return attempt(request, type)
                .orElseThrow(() ->
                        new IllegalStateException("a " + request.getClass().getSimpleName() + " failed"));
    }

    /// Reads keys in one range, and checks their number and size.
    void readAll(NumberedKeys keys) throws IOException {
        AtomicLong received = new AtomicLong();
        RangeResponse response = RangeReader.range(url, keys.range().build(), kv -> {
            expect("the key", keys.key((int) received.getAndIncrement()), kv.getKey());
            expect("the size of a value", keys.valueBytes(), kv.getValue().size());
        });
        expect("the number of keys", (long) keys.count(), received.get());
        expect("the count", (long) keys.count(), response.getCount());
    }

    /// Waits until a linearizable read no longer finds the last of these keys.
    void awaitDeletion(NumberedKeys keys) {
        var last = RangeRequest.newBuilder().setKey(keys.key(keys.count() - 1)).build();
        Eventually.polling("the deletion of " + keys.prefix(), POLL_PAUSE)
                .atMost(LIMIT)
                .until(() -> attempt(last, RangeResponse.class)
                        .filter(found -> found.getCount() == 0)
                        .isPresent());
    }

    /// The number of these keys that exist.
    long count(NumberedKeys keys) {
        return call(keys.range().setCountOnly(true).build(), RangeResponse.class)
                .getCount();
    }

    static <T> void expect(String what, T expected, T actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException(what + " is " + actual + " instead of " + expected);
        }
    }

    static double millisSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e6;
    }

    @Override
    public void close() {
        channel.close();
    }
}
