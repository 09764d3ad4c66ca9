package io.muster.bench.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Puts of two sizes, reads, leases and watches on a bounded set of keys. The rate is fixed, so that the history
/// between two compactions has the same size throughout.
final class SoakLoad {
    private static final int KEYS = 100_000;
    private static final int CLIENTS = 32;
    private static final int WATCHES = 256;
    private static final int LEASE_SECONDS = 5;

    private final SizedStore store;
    private final long requestsPerSecond;
    private final KeySet small = new KeySet(KEYS, 256);
    private final KeySet large = new KeySet(KEYS, 2000);
    private long lastLease;
    private long nextCompaction;
    private int runs;
    private long succeeded;
    private long failed;
    private long events;

    SoakLoad(SizedStore store, long requestsPerSecond) throws IOException {
        this.store = store;
        this.requestsPerSecond = requestsPerSecond;
        large.fill(store.leaderUrl(), _ -> {});
    }

    /// Each run uses new connections, and the next member.
    void run(Duration length) throws IOException {
        int members = store.cluster().size();
        String url = store.cluster().clientUrl(runs++ % members);
        long end = System.nanoTime() + length.toNanos();
        var watching = CompletableFuture.supplyAsync(() -> watch(url, end));
        List<Supplier<Load.Client>> kinds = List.of(small::putter, large::putter, small::reader, this::leaseHolder);
        int[] clients = {0};
        long[] left = {length.toSeconds() * requestsPerSecond};
        Load.Result result = Load.run(
                url,
                CLIENTS,
                () -> kinds.get(clients[0]++ % kinds.size()).get(),
                () -> left[0]-- > 0 && System.nanoTime() - end < 0);
        succeeded += result.succeeded();
        failed += result.failed();
        events += watching.join();
    }

    /// Compacts at the revision of the previous call, as Kubernetes does.
    void compact() {
        String url = store.leaderUrl();
        if (nextCompaction > 0) {
            var request = CompactionRequest.newBuilder().setRevision(nextCompaction);
            Calls.call(url, request.build(), CompactionResponse.class);
        }
        nextCompaction = Calls.header(url).getRevision();
    }

    long succeeded() {
        return succeeded;
    }

    long failed() {
        return failed;
    }

    long events() {
        return events;
    }

    // Half of the leases are revoked, and the others expire.
    private Load.Client leaseHolder() {
        Iterator<Message> requests = Stream.generate(() -> ++lastLease)
                .flatMap(id -> Stream.<Message>of(
                                LeaseGrantRequest.newBuilder()
                                        .setID(id)
                                        .setTTL(LEASE_SECONDS)
                                        .build(),
                                PutRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("/leased/" + id))
                                        .setLease(id)
                                        .build(),
                                LeaseRevokeRequest.newBuilder().setID(id).build())
                        .limit(2 + id % 2))
                .iterator();
        return Calls.sending(requests);
    }

    // The watches divide the keys among them, and end with their connection.
    private static long watch(String url, long endNanos) {
        long[] received = {0};
        try (GrpcLoop loop = new GrpcLoop()) {
            GrpcConnection.Call stream = loop.connect(url)
                    .open(
                            "/etcdserverpb.Watch/Watch",
                            message -> received[0] +=
                                    WatchResponse.parseFrom(message).getEventsCount());
            for (int i = 0; i < WATCHES; i++) {
                String prefix = "/bench/%02x".formatted(i);
                stream.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(prefix))
                                .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                                .setPrevKv(i % 2 == 0))
                        .build());
            }
            while (System.nanoTime() - endNanos < 0) {
                loop.poll(Duration.ofMillis(100));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return received[0];
    }
}
