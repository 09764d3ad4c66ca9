package io.muster.bench;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The latencies of clients.
///
/// @param sorted never empty
public record Latencies(List<Duration> sorted) {
    public static Latencies of(List<Duration> all) {
        return new Latencies(all.stream().sorted().toList());
    }

    public Duration percentile(int percent) {
        return sorted.get(Math.min(sorted.size() - 1, sorted.size() * percent / 100));
    }

    /// Waits until a request is due at a steady pace. A client that falls behind continues at once, and its
    /// delay counts for every request behind it.
    public static void awaitDue(long due) throws InterruptedException {
        long early = due - System.nanoTime();
        if (early > 0) {
            Thread.sleep(Duration.ofNanos(early));
        }
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d requests, p50 %.2f ms, p99 %.2f ms, longest %.1f ms",
                sorted.size(),
                percentile(50).toNanos() / 1e6,
                percentile(99).toNanos() / 1e6,
                sorted.getLast().toNanos() / 1e6);
    }
}
