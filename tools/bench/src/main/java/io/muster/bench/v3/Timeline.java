package io.muster.bench.v3;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The start and end of each operation of one kind, by [System#nanoTime].
final class Timeline {
    private record Span(long start, long end) {
        long length() {
            return end - start;
        }

        long overlap(Span other) {
            return Math.max(0, Math.min(end, other.end) - Math.max(start, other.start));
        }
    }

    private final List<Span> spans = new ArrayList<>();

    void add(long start, long end) {
        spans.add(new Span(start, end));
    }

    Timeline longerThan(Duration limit) {
        Timeline longer = new Timeline();
        spans.stream().filter(span -> span.length() > limit.toNanos()).forEach(longer.spans::add);
        return longer;
    }

    Duration longest() {
        return longestWithout(new Timeline());
    }

    /// The longest operation, not counting the time in `pauses`, which must not overlap each other.
    Duration longestWithout(Timeline pauses) {
        return Duration.ofNanos(spans.stream()
                .mapToLong(span -> span.length()
                        - pauses.spans.stream().mapToLong(span::overlap).sum())
                .max()
                .orElseThrow());
    }
}
