package io.muster.bench.v3;

import io.muster.bench.table.Row;
import java.io.IOException;
import java.util.List;

/// A demanding but ordinary use of the v3 API, whose size can be scaled.
interface Workload {
    /// The rows of its figures, with names that lack the prefix of their group. The first is the time of the whole
    /// work, which should grow in proportion to the size.
    List<Row> rows();

    /// Writes its keys, and measures.
    ///
    /// @return a figure for each row
    /// @throws IllegalStateException if the server does not deliver what it should
    List<Double> measure(WorkloadRun run) throws IOException;
}
