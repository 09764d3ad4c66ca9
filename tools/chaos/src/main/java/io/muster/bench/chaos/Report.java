package io.muster.bench.chaos;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/// The report of a run, with its counts and their meaning.
///
/// @param kinds the requested kinds of faults
/// @param lasting whether faults last, so that enough operations must meet one
/// @param members the number of members
/// @param snapshots the number of compared snapshots
/// @param unseen acknowledged writes that no watch could report
record Report(Set<String> kinds, boolean lasting, int members, List<Evidence> histories, long snapshots, long unseen) {
    static final long ENOUGH_MET = 1_000;
    private static final int ENOUGH_SHARE = 5;
    private static final int ENOUGH_EVENTS = 500;
    private static final int ENOUGH_TOLD = 100;
    private static final int ENOUGH_LIFETIMES = 20;

    /// The reasons why the run proves nothing, whatever its result; empty for a valid run.
    List<String> shortcomings() {
        OperationCounts counts = histories.getFirst().counts();
        List<String> reasons = new ArrayList<>();
        if (snapshots == 0) {
            reasons.add("no snapshot could be compared with another member's");
        }
        long judged = sum(evidence -> evidence.lifetimes().judged());
        if (judged < ENOUGH_LIFETIMES) {
            reasons.add("only " + judged + " times to live were over");
        }
        long events = sum(evidence -> evidence.watches().events());
        for (int i = 0; i < members; i++) {
            String member = ChaosMember.name(i);
            long told = sum(evidence -> evidence.watches().events(member));
            if (told < ENOUGH_EVENTS || told < events / 2) {
                reasons.add("the watch of " + member + " told only " + told + " of " + events + " events");
            }
        }
        if (unseen * ENOUGH_TOLD > events) {
            reasons.add(unseen + " acknowledged writes were seen by no watch");
        }
        for (String kind : kinds) {
            if (counts.struck().getOrDefault(kind, 0) == 0) {
                reasons.add("no fault of the kind " + kind + " took");
            }
        }
        if (!lasting) {
            return reasons;
        }
        if (counts.met() < ENOUGH_MET) {
            reasons.add("only " + counts.met() + " acknowledged operations met a fault, not " + ENOUGH_MET);
        }
        if (counts.met() * ENOUGH_SHARE < counts.acknowledged()) {
            reasons.add("only " + counts.met() + " of " + counts.acknowledged() + " met a fault, less than a fifth");
        }
        return reasons;
    }

    /// Prints everything, and returns the exit code.
    int print(PrintStream out) {
        OperationCounts counts = histories.getFirst().counts();
        counts.print(out, kinds, "acknowledged operations");
        out.println("faults without an acknowledged v3 call: "
                + kinds.stream().filter(kind -> !counts.wasMetByV3(kind)).toList());
        out.printf(
                "%d operations acknowledged, %d of them (%d %%) met a fault; %d without an answer%n",
                counts.acknowledged(),
                counts.met(),
                100 * counts.met() / Math.max(1, counts.acknowledged()),
                sum(evidence -> evidence.history().unknown()));
        return histories.getFirst().violations().print(out, shortcomings());
    }

    private long sum(ToLongFunction<Evidence> count) {
        return histories.stream().mapToLong(count).sum();
    }
}
