package io.muster.bench.chaos;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The results of all checks, after the last record.
///
/// @param refusals rejected writes whose key's value was known
/// @param unseen acknowledged writes that no watch could report, since each reconnected too late
record EvidenceChecks(
        long operations, int keys, Duration time, long refusals, long unseen, String watches, String lifetimes) {
    static EvidenceChecks of(Evidence evidence) {
        long begun = System.nanoTime();
        Violations violations = evidence.violations();
        Map<String, List<Operation>> byKey = evidence.history().byKey();
        byKey.forEach((key, operations) -> {
            switch (LinearizabilityCheck.of(operations)) {
                case Verdict.Linearizable _ -> {}
                case Verdict.Violated violated -> violations.add(violated.story());
                case Verdict.Undecided undecided -> violations.add(key + " is undecided: " + undecided.reason());
            }
        });
        evidence.watches().judgeSilence();
        evidence.lifetimes().checkEarly();
        OnceCheck.of(evidence.watches().eventsByIndex().values(), violations);
        long refusals = EventReplay.of(evidence.watches().eventsByIndex(), violations)
                .judge(evidence.history().refusals());
        long unseen = AcknowledgedCheck.of(evidence.history().acknowledged(), evidence.watches(), violations);
        return new EvidenceChecks(
                evidence.history().size(),
                byKey.size(),
                Duration.ofNanos(System.nanoTime() - begun),
                refusals,
                unseen,
                evidence.watches().counts(),
                evidence.lifetimes().counts());
    }

    void print(PrintStream out) {
        out.printf(
                "  checked %d operations on %d keys and %d refusals in %d ms%n",
                operations, keys, refusals, time.toMillis());
        out.println("  watches: " + watches + "; " + unseen + " acknowledged writes seen by no watch");
        out.println("  " + lifetimes);
    }
}
