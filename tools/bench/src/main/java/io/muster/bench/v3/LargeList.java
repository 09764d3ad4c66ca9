package io.muster.bench.v3;

import io.muster.bench.table.Row;
import java.io.IOException;
import java.util.List;

/// One range without a limit over many large values, as a Kubernetes list of all objects.
final class LargeList implements Workload {
    private static final int KEYS = 15_000;
    private static final int VALUE_BYTES = 10_000;

    @Override
    public List<Row> rows() {
        return List.of(Row.lower("list", "150 MB in one range, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        NumberedKeys keys = run.keys("objects", run.scaled(KEYS), VALUE_BYTES);
        run.fill(keys, keys.batch(), 0);
        long start = System.nanoTime();
        run.readAll(keys);
        return List.of(WorkloadRun.millisSince(start));
    }
}
