package io.muster.bench.chaos;

/// The records of clients and watches during one history of the cluster, for the final checks.
///
/// @param number the number of earlier histories
/// @param violations those of the whole run
/// @param counts those of the whole run
record Evidence(
        int number,
        Violations violations,
        OperationCounts counts,
        History history,
        WatchCheck watches,
        LifetimeCheck lifetimes) {
    /// Empty records.
    ///
    /// @param clocks the times at which members' clocks were wrong
    static Evidence begin(int number, Violations violations, OperationCounts counts, WrongClocks clocks) {
        return new Evidence(
                number,
                violations,
                counts,
                new History(),
                new WatchCheck(violations),
                new LifetimeCheck(clocks, violations));
    }

    /// Makes a value differ from those inherited from earlier histories.
    String unique(String value) {
        return "h" + number + value;
    }
}
