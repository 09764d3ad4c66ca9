package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// A large value that many clients watch, each on its own stream.
final class LargeValueFanOut implements Workload {
    private static final int WATCHERS = 100;
    private static final int MAX_CONNECTIONS = 100;
    private static final int VALUE_BYTES = 1_000_000;
    /// The most that a response has besides the value.
    private static final int OVERHEAD_BYTES = 200;

    private static final int PUTS = 3;

    @Override
    public List<Row> rows() {
        return List.of(Row.lower("value", "a value of 1 MB to 100 watchers, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        NumberedKeys keys = run.keys("value", 1, VALUE_BYTES);
        var create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(keys.key(0)))
                .build();
        List<Watcher> watchers =
                Stream.generate(Watcher::new).limit(run.scaled(WATCHERS)).toList();
        try (GrpcLoop loop = new GrpcLoop()) {
            List<GrpcConnection> connections = new ArrayList<>();
            for (int i = 0; i < watchers.size(); i++) {
                if (i < MAX_CONNECTIONS) {
                    connections.add(loop.connect(run.url()));
                }
                connections
                        .get(i % MAX_CONNECTIONS)
                        .open("/etcdserverpb.Watch/Watch", watchers.get(i))
                        .send(create);
            }
            awaitResponses(loop, watchers, 1);
            run.settle();
            double[] millis = new double[PUTS];
            for (int i = 0; i < PUTS; i++) {
                PutRequest put = keys.put(0).setValue(keys.value(0, i)).build();
                long start = System.nanoTime();
                var written = CompletableFuture.runAsync(() -> run.call(put, PutResponse.class));
                awaitResponses(loop, watchers, i + 2);
                written.join();
                millis[i] = WorkloadRun.millisSince(start);
            }
            run.failed(watchers.stream().filter(watcher -> watcher.lost).count(), "a watch was ended");
            WorkloadRun.expect(
                    "the loss of all watches", false, watchers.stream().allMatch(watcher -> watcher.lost));
            Arrays.sort(millis);
            return List.of(millis[PUTS / 2]);
        }
    }

    private static void awaitResponses(GrpcLoop loop, List<Watcher> watchers, int count) throws IOException {
        loop.pollUntil(() -> watchers.stream().allMatch(watcher -> watcher.lost || watcher.responses == count));
    }

    /// Counts the bytes of its responses. Buffering them for all watchers would cost more than sending them.
    private static final class Watcher implements GrpcConnection.BodyListener {
        private final ByteBuffer header = ByteBuffer.allocate(GrpcConnection.MESSAGE_HEADER);
        private int left;
        private int responses;
        private boolean lost;

        @Override
        public void onBytes(ByteBuffer bytes) {
            while (bytes.hasRemaining()) {
                if (header.hasRemaining()) {
                    header.put(bytes.get());
                    left = header.getInt(1);
                    continue;
                }
                int skipped = Math.min(left, bytes.remaining());
                bytes.position(bytes.position() + skipped);
                left -= skipped;
                if (left == 0) {
                    // The first response confirms the watch. A later one without the value cancels it.
                    int overhead = header.getInt(1) - (responses++ == 0 ? 0 : VALUE_BYTES);
                    lost |= overhead < 0 || overhead > OVERHEAD_BYTES;
                    header.clear();
                }
            }
        }

        @Override
        public void onEnd() {
            lost = true;
        }
    }
}
