package io.muster.bench.chaos;

import java.util.Optional;

/// Learns when an operator replaces the cluster's history. Called by the thread that causes faults.
interface HistoryListener {
    /// All members have stopped. It may be called again before the next history begins.
    void ended();

    /// The running members serve a new history.
    ///
    /// @param inheritance empty when it begins without data
    void begun(Optional<Inheritance> inheritance);
}
