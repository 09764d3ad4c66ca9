package io.muster.bench.chaos;

import java.io.PrintStream;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The counts of faults, and of operations during faults. One thread causes the faults, and any thread counts
/// operations.
final class OperationCounts {
    private final Map<String, Integer> struck = new TreeMap<>();
    private final ConcurrentMap<String, LongAdder> met = new ConcurrentHashMap<>();
    private final Set<String> metByV3 = ConcurrentHashMap.newKeySet();
    private final LongAdder acknowledged = new LongAdder();
    private volatile @Nullable String active;

    void begin(String fault) {
        active = fault;
    }

    /// Ends a fault.
    ///
    /// @param took whether it had its intended effect
    void end(String fault, boolean took) {
        active = null;
        struck.merge(fault, took ? 1 : 0, Integer::sum);
    }

    /// The active fault.
    @Nullable
    String active() {
        return active;
    }

    /// Counts an acknowledged operation, with the fault that was active at its request.
    void acknowledge(@Nullable String before) {
        acknowledged.increment();
        String fault = before != null ? before : active;
        if (fault != null) {
            met.computeIfAbsent(fault, _ -> new LongAdder()).increment();
        }
    }

    /// Notes an acknowledged v3 call, with the fault that was active at its request.
    void acknowledgeV3(@Nullable String before) {
        if (before != null) {
            metByV3.add(before);
        }
    }

    boolean wasMetByV3(String fault) {
        return metByV3.contains(fault);
    }

    /// Prints a table of faults.
    ///
    /// @param operations what was counted
    void print(PrintStream out, Set<String> kinds, String operations) {
        out.printf("%-24s %6s %28s%n", "fault", "struck", operations);
        for (String kind : kinds) {
            out.printf("%-24s %6d %28d%n", kind, struck.getOrDefault(kind, 0), met(kind));
        }
    }

    /// The number of effective faults of each kind.
    Map<String, Integer> struck() {
        return struck;
    }

    long acknowledged() {
        return acknowledged.sum();
    }

    /// The number of acknowledged operations during this fault.
    long met(String fault) {
        LongAdder count = met.get(fault);
        return count == null ? 0 : count.sum();
    }

    /// The number of acknowledged operations during any fault.
    long met() {
        return met.values().stream().mapToLong(LongAdder::sum).sum();
    }
}
