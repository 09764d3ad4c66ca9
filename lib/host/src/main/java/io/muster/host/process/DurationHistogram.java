package io.muster.host.process;

import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.stream.IntStream;

/// Histograms of durations, with etcd's buckets.
public final class DurationHistogram {
    private DurationHistogram() {}

    /// An unregistered timer. Its first bucket ends at `first`, and each following one at twice that of the
    /// previous one.
    ///
    /// @param name without the unit, which the exposition adds
    /// @param buckets the number of buckets, without the endless one
    public static Timer.Builder histogram(String name, String help, Duration first, int buckets) {
        return Timer.builder(name)
                .description(help)
                .serviceLevelObjectives(IntStream.range(0, buckets)
                        .mapToObj(i -> Duration.ofNanos(first.toNanos() << i))
                        .toArray(Duration[]::new));
    }
}
