package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.RangeResponse;
import java.io.IOException;
import java.util.List;

/// One request that deletes very many small keys, and a read of the emptied range before any compaction.
final class LargeDelete implements Workload {
    private static final int KEYS = 1_000_000;

    @Override
    public List<Row> rows() {
        return List.of(
                Row.lower("delete", "deleting a million keys, ms"),
                Row.lower("delete-read", "  reading the emptied range, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        NumberedKeys keys = run.keys("doomed", run.scaled(KEYS), 16);
        run.fill(keys, keys.batch(), 0);
        var delete = DeleteRangeRequest.newBuilder().setKey(keys.key(0)).setRangeEnd(keys.key(keys.count()));
        long start = System.nanoTime();
        // A request that times out is usually still applied.
        run.attempt(delete.build(), DeleteRangeResponse.class)
                .ifPresent(done ->
                        WorkloadRun.expect("the number of deleted keys", (long) keys.count(), done.getDeleted()));
        run.awaitDeletion(keys);
        double deletion = WorkloadRun.millisSince(start);
        start = System.nanoTime();
        RangeResponse rest = run.call(keys.range().build(), RangeResponse.class);
        double read = WorkloadRun.millisSince(start);
        WorkloadRun.expect("the number of remaining keys", 0L, rest.getCount());
        return List.of(deletion, read);
    }
}
