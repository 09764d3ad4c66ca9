package io.muster.bench.fuzz;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The number of times that a run needed each explanation. An unused one can be deleted. May be used from any
/// thread.
final class ExplanationCounts {
    private final Map<Explained, Integer> counts = new EnumMap<>(Explained.class);

    ExplanationCounts() {
        for (Explained reason : Explained.values()) {
            counts.put(reason, 0);
        }
    }

    /// Counts the explanations of these differences, and returns each once.
    synchronized Set<Explained> count(List<Difference> differences) {
        Set<Explained> needed = EnumSet.noneOf(Explained.class);
        for (Difference difference : differences) {
            Explained.of(difference, Explained.all()).ifPresent(reason -> {
                needed.add(reason);
                counts.merge(reason, 1, Integer::sum);
            });
        }
        return needed;
    }

    @Override
    public synchronized String toString() {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + " " + count.getValue())
                .collect(Collectors.joining(", "));
    }
}
