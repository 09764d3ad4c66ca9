package io.muster.bench.chaos;

/// The result of checking one key's operations.
sealed interface Verdict {
    /// An order explains the operations.
    record Linearizable() implements Verdict {}

    /// No order explains them: `culprit` is the first operation that fits none.
    record Violated(Operation culprit, String story) implements Verdict {}

    /// The search was given up. That proves nothing, and counts as a failure.
    record Undecided(String reason) implements Verdict {}
}
