package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/// Watches of rarely changed keys that all resume from the start of a long history, as after a restart.
final class ResumedWatches implements Workload {
    private static final int WATCHES = 1000;
    private static final int CHANGES_PER_WATCH = 100;
    private static final int WATCHES_PER_STREAM = 100;

    @Override
    public List<Row> rows() {
        return List.of(Row.lower("resume", "1,000 resumed watches, 100,000 changes, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        int watches = run.scaled(WATCHES);
        NumberedKeys keys = run.keys("changes", watches * CHANGES_PER_WATCH, 16);
        long revision = Calls.header(run.url()).getRevision() + 1;
        // Each transaction changes one watched key.
        run.fill(keys, CHANGES_PER_WATCH, 0);
        BitSet served = new BitSet();
        try (GrpcLoop loop = new GrpcLoop()) {
            long start = System.nanoTime();
            for (int first = 0; first < watches; first += WATCHES_PER_STREAM) {
                var stream = loop.connect(run.url()).open("/etcdserverpb.Watch/Watch", new Events(keys, served));
                for (int watch = first; watch < Math.min(watches, first + WATCHES_PER_STREAM); watch++) {
                    var create = WatchCreateRequest.newBuilder()
                            .setKey(keys.key(watch * CHANGES_PER_WATCH))
                            .setStartRevision(revision)
                            // 0 would let the server choose.
                            .setWatchId(watch + 1L);
                    stream.send(
                            WatchRequest.newBuilder().setCreateRequest(create).build());
                }
            }
            loop.pollUntil(() -> served.nextClearBit(0) == watches);
            return List.of(WorkloadRun.millisSince(start));
        }
    }

    private record Events(NumberedKeys keys, BitSet served) implements GrpcConnection.Listener {
        @Override
        public void onMessage(ByteBuffer message) throws IOException {
            WatchResponse response = WatchResponse.parseFrom(message);
            if (response.getCanceled()) {
                throw new IllegalStateException("a watch was cancelled: " + response.getCancelReason());
            }
            int watch = (int) response.getWatchId() - 1;
            int number = watch * CHANGES_PER_WATCH;
            for (var event : response.getEventsList()) {
                WorkloadRun.expect(
                        "the key of an event", keys.key(number), event.getKv().getKey());
                WorkloadRun.expect(
                        "the value of an event",
                        keys.value(number, 0),
                        event.getKv().getValue());
                // A repeated transaction of the fill gives a further version.
                if (event.getKv().getVersion() == 1) {
                    WorkloadRun.expect("the repetition of an event", false, served.get(watch));
                    served.set(watch);
                }
            }
        }

        @Override
        public void onEnd() {
            throw new IllegalStateException("the server ended a watch stream");
        }
    }
}
