package io.muster.fleetctl;

import io.muster.keyspace.fixture.ManualClock;
import java.time.Duration;
import java.time.Instant;

/// Advances only when a command sleeps, so waits take no time and do not depend on the machine's load.
final class SimulatedClock implements WaitClock {
    private final ManualClock clock = new ManualClock();

    @Override
    public Timeout start(Duration length) {
        Instant end = clock.instant().plus(length);
        return () -> !clock.instant().isBefore(end);
    }

    @Override
    public void sleep(Duration length) {
        clock.advance(length);
    }
}
