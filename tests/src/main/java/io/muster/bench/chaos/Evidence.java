package io.muster.bench.chaos;

/// The records of clients and watches during a run, for the final checks.
record Evidence(
        Violations violations, OperationCounts counts, History history, WatchCheck watches, LifetimeCheck lifetimes) {
    /// Empty records.
    ///
    /// @param clocks the times at which members' clocks were wrong
    static Evidence begin(WrongClocks clocks) {
        Violations violations = new Violations();
        return new Evidence(
                violations,
                new OperationCounts(),
                new History(),
                new WatchCheck(violations),
                new LifetimeCheck(clocks, violations));
    }
}
