package io.muster.bench.v3;

import com.google.protobuf.Message;
import io.muster.bench.table.Row;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Many clients search a large range for its newest key, while another lists a prefix with one key.
final class ReadsBesideScans implements Workload {
    private static final int KEYS = 20_000;
    private static final int SCANNERS = 24;
    private static final int SCANS_PER_TRANSACTION = 4;

    @Override
    public List<Row> rows() {
        return List.of(
                Row.lower("scans", "96 scans of 20,000 keys beside reads, ms"),
                Row.lower("scans-p50", "  median short read, ms"),
                Row.lower("scans-max", "  slowest short read, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        NumberedKeys one = run.keys("one", 1, 100);
        run.call(one.put(0).build(), PutResponse.class);
        NumberedKeys keys = run.keys("rows", run.scaled(KEYS), 16);
        run.fill(keys, keys.batch(), 0);
        Consumer<RangeResponse> check = found -> WorkloadRun.expect("the size of a short read", 1, found.getKvsCount());
        try (var reader = new Bystanders(run, 1, one.range().build(), RangeResponse.class, check)) {
            Load.Result scans = Load.run(run.url(), SCANNERS, () -> new Scanner(keys), () -> true);
            run.failed(scans.failed(), "a transaction of scans");
            List<Double> figures = new ArrayList<>(List.of(scans.length().toNanos() / 1e6));
            figures.addAll(reader.finish());
            return figures;
        }
    }

    private static final class Scanner implements Load.Client {
        private final NumberedKeys keys;
        private boolean sent;

        Scanner(NumberedKeys keys) {
            this.keys = keys;
        }

        @Override
        public @Nullable Message next() {
            if (sent) {
                return null;
            }
            sent = true;
            var newest = keys.range()
                    .setLimit(1)
                    .setSortTarget(RangeRequest.SortTarget.MOD)
                    .setSortOrder(RangeRequest.SortOrder.DESCEND);
            RequestOp scan = RequestOp.newBuilder().setRequestRange(newest).build();
            return TxnRequest.newBuilder()
                    .addAllSuccess(Collections.nCopies(SCANS_PER_TRANSACTION, scan))
                    .build();
        }

        @Override
        public boolean accepts(ByteBuffer response) throws IOException {
            TxnResponse txn = TxnResponse.parseFrom(response);
            WorkloadRun.expect("the number of scans", SCANS_PER_TRANSACTION, txn.getResponsesCount());
            for (var scan : txn.getResponsesList()) {
                WorkloadRun.expect(
                        "the count of a scan",
                        (long) keys.count(),
                        scan.getResponseRange().getCount());
                WorkloadRun.expect(
                        "the size of a scan", 1, scan.getResponseRange().getKvsCount());
            }
            return true;
        }
    }
}
