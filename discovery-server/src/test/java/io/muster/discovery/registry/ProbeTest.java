package io.muster.discovery.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.Keyspace;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.keyspace.store.LocalKeyspace;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProbeTest {
    private static final int WRITES = 2;

    @Test
    void probeIsReusedForSomeSecondsWithoutAWrite() {
        ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
        Keyspace keyspace = new LocalKeyspace(clock);
        Registry.Settings settings = new Registry.Settings(Lifetimes.DEFAULT, false, false, clock, Capacity.DEFAULT);
        try (Registry registry = new Registry(keyspace, settings, new Random(1))) {
            long before = keyspace.index();
            for (int i = 0; i < 10; i++) {
                registry.probe().join();
            }
            assertEquals(before + WRITES, keyspace.index());

            clock.advance(Duration.ofSeconds(10));
            registry.probe().join();
            assertEquals(before + 2 * WRITES, keyspace.index());
        }
    }
}
