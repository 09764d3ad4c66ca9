package io.muster.bench.v3;

import com.google.protobuf.ByteString;
import io.muster.bench.Wrk;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.PutRequest;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Clients that each put one key after the other over gRPC, with random keys and values.
final class PutLoad implements AutoCloseable {
    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 256;
    private static final int CONNECTIONS = 4;

    private final List<V3Channel> channels;

    PutLoad(String url) {
        channels = IntStream.range(0, CONNECTIONS)
                .mapToObj(_ -> V3Channel.plain(url, Duration.ofSeconds(30)))
                .toList();
    }

    /// Runs the clients. Failed puts are not counted.
    Wrk.Figure run(int clients, Duration length) {
        long start = System.nanoTime();
        List<Client> running = IntStream.range(0, clients)
                .mapToObj(i -> new Client(channels.get(i % CONNECTIONS), start + length.toNanos()))
                .toList();
        running.forEach(Client::put);
        long[] latencies = running.stream()
                .flatMapToLong(client -> client.done.join())
                .sorted()
                .toArray();
        if (latencies.length == 0) {
            throw new IllegalStateException("no put succeeded");
        }
        return new Wrk.Figure(
                latencies.length * 1e9 / (System.nanoTime() - start),
                Duration.ofNanos(latencies[(int) (latencies.length * 0.99)]));
    }

    @Override
    public void close() {
        channels.forEach(V3Channel::close);
    }

    private static final class Client {
        private final V3Channel channel;
        private final long endNanos;
        private final SplittableRandom random = new SplittableRandom();
        private final LongStream.Builder latencies = LongStream.builder();
        final CompletableFuture<LongStream> done = new CompletableFuture<>();

        Client(V3Channel channel, long endNanos) {
            this.channel = channel;
            this.endNanos = endNanos;
        }

        void put() {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            var request = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("/bench/" + random.nextInt(KEYS)))
                    .setValue(ByteString.copyFrom(value));
            long start = System.nanoTime();
            var _ = channel.call(request.build())
                    .thenAccept(reply -> {
                        long now = System.nanoTime();
                        if (reply instanceof V3Channel.Reply.Response) {
                            latencies.add(now - start);
                        }
                        if (now - endNanos < 0) {
                            put();
                        } else {
                            done.complete(latencies.build());
                        }
                    })
                    .exceptionally(fault -> {
                        done.completeExceptionally(fault);
                        return null;
                    });
        }
    }
}
