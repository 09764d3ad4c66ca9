package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.List;

/// The times at which some member's clock was wrong. Its timestamps may have effects until the cluster has
/// recovered. Times are those of [System#nanoTime]. The thread that causes faults writes them.
final class WrongClocks {
    private record Span(long from, long to) {}

    private final List<Span> spans = new ArrayList<>();
    private long since = Long.MAX_VALUE;

    /// Begins a time with a wrong clock.
    synchronized void begin() {
        since = Math.min(since, System.nanoTime());
    }

    /// Ends it, when all clocks are right and the cluster works.
    synchronized void end() {
        if (since != Long.MAX_VALUE) {
            spans.add(new Span(since, System.nanoTime()));
            since = Long.MAX_VALUE;
        }
    }

    /// Whether a clock was wrong within a period.
    synchronized boolean between(long from, long to) {
        return since <= to || spans.stream().anyMatch(span -> span.from() <= to && from <= span.to());
    }
}
