package io.muster.api.keys;

import io.muster.api.Dialect;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Carries events from the applying thread to the watches. Most of the time goes into the system's calls, one for each
/// client, so two threads share them. More threads only get in each other's way.
final class EventFanout implements AutoCloseable {
    private static final int LANES = 2;

    private final List<FanoutLane> lanes;
    private final AtomicInteger watches = new AtomicInteger();

    private EventFanout(List<FanoutLane> lanes) {
        this.lanes = lanes;
    }

    static EventFanout start(Supplier<Dialect> dialect, CompletableFuture<Throwable> fault) {
        return new EventFanout(Stream.generate(() -> FanoutLane.start(dialect, fault))
                .limit(LANES)
                .toList());
    }

    /// The lane for a new watch. All of its events take this one, so they stay in order.
    FanoutLane lane() {
        return lanes.get(Math.floorMod(watches.getAndIncrement(), lanes.size()));
    }

    @Override
    public void close() {
        lanes.forEach(FanoutLane::close);
    }
}
