package io.muster.bench.chaos;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/// The violations of a run. Any thread may add one. The first of each kind are kept, and all are counted.
final class Violations {
    private static final int KEPT = 5;
    private static final int KIND_LENGTH = 16;
    private static final int LINE_MAX = 600;

    private final List<String> texts = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> kinds = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    void add(String text) {
        count.incrementAndGet();
        // Violations of one kind begin with the same words.
        String kind = text.substring(0, Math.min(KIND_LENGTH, text.length()));
        if (kinds.merge(kind, 1, Integer::sum) <= KEPT) {
            // Messages may contain large values.
            texts.add(text.lines()
                    .map(line -> line.length() > LINE_MAX ? line.substring(0, LINE_MAX) + "..." : line)
                    .collect(Collectors.joining("\n")));
        }
    }

    /// Prints the end of a report, and returns the exit code: 0 for success, 1 for violations, 2 for an invalid run.
    ///
    /// @param shortcomings the reasons why the run proves nothing
    int print(PrintStream out, List<String> shortcomings) {
        texts.forEach(text -> out.println("VIOLATION: " + text));
        shortcomings.forEach(reason -> out.println("this run does not count: " + reason));
        out.println(count() + " violations");
        if (count() > 0) {
            return 1;
        }
        return shortcomings.isEmpty() ? 0 : 2;
    }

    int count() {
        return count.get();
    }

    List<String> texts() {
        return texts;
    }
}
