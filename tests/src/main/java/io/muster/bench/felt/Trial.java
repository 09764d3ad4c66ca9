package io.muster.bench.felt;

import java.io.IOException;

/// A measurement that gives the figures of some rows.
interface Trial {
    /// Measures what the stage wants of this trial's rows.
    void run(Stage stage) throws IOException;
}
