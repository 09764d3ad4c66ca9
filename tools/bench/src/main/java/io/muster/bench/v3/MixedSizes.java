package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Large puts from many clients, while others make small ones.
final class MixedSizes implements Workload {
    private static final int PUTS = 120;
    private static final int VALUE_BYTES = 300_000;
    private static final int LARGE_WRITERS = 30;
    private static final int SMALL_WRITERS = 3;

    @Override
    public List<Row> rows() {
        return List.of(
                Row.lower("mixed", "120 puts of 300 KB beside small puts, ms"),
                Row.lower("mixed-p50", "  median small put, ms"),
                Row.lower("mixed-max", "  slowest small put, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        NumberedKeys keys = run.keys("large", run.scaled(PUTS), VALUE_BYTES);
        var puts = IntStream.range(0, keys.count())
                .mapToObj(number -> keys.put(number).build())
                .iterator();
        PutRequest small = run.keys("small", 1, 100).put(0).build();
        run.settle();
        List<Double> figures = new ArrayList<>();
        Load.Result large;
        try (var others = new Bystanders(run, SMALL_WRITERS, small, PutResponse.class, _ -> {})) {
            large = Load.run(run.url(), LARGE_WRITERS, () -> Calls.sending(puts), () -> true);
            figures.add(large.length().toNanos() / 1e6);
            figures.addAll(others.finish());
        }
        run.failed(large.failed(), "a large put");
        // A put that has failed may or may not have been applied.
        if (large.failed() == 0) {
            run.readAll(keys);
        }
        return figures;
    }
}
