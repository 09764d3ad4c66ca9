package io.muster.bench.table;

import java.io.IOException;
import java.util.List;

/// A measurement that gives the figures of some rows.
public interface Trial {
    /// The rows of this trial, in the order of the table.
    List<Row> rows();

    /// The command line options that this trial reads from [Stage#options()], for instance `--keys=N`.
    default List<String> options() {
        return List.of();
    }

    /// Whether the trial is skipped beside an etcd that has no v2 API.
    default boolean needsV2() {
        return true;
    }

    /// Measures what the stage wants of this trial's rows. Called only if it wants at least one.
    void run(Stage stage) throws IOException;
}
