package io.muster.bench.watch;

import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;

/// The figures of one server under one crowd.
///
/// @param opened the time until the last watch was registered
/// @param residentPerWatch resident memory for each watch, in bytes
/// @param heapPerWatch live heap for each watch, in bytes; empty for a server without a Java heap
/// @param wakes times from a write to the last watch's event, sorted
/// @param processorMillis the server's processor time for one event to all watches, including repeated polls
/// @param writes times of unrelated writes while all watch, sorted
/// @param released the time until the server had released all watches and files after the crowd left
public record WatchFigures(
        Duration opened,
        double residentPerWatch,
        OptionalDouble heapPerWatch,
        List<Duration> wakes,
        double processorMillis,
        List<Duration> writes,
        Duration released) {
    public WatchFigures {
        wakes = List.copyOf(wakes);
        writes = List.copyOf(writes);
    }

    public Duration medianWake() {
        return wakes.get(wakes.size() / 2);
    }

    /// The 99th percentile of unrelated writes.
    public Duration worstWrites() {
        return writes.get(writes.size() * 99 / 100);
    }
}
