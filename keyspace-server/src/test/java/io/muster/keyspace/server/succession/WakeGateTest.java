package io.muster.keyspace.server.succession;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.succession.WakeGate.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WakeGateTest {
    private static final Duration HALF = Duration.ofSeconds(30);

    private long nanos = -5;
    private Instant wall = Instant.EPOCH;
    private final WakeGate gate = new WakeGate(() -> nanos, () -> wall, HALF.multipliedBy(2));

    @BeforeEach
    void startTicking() {
        gate.tick();
    }

    @Test
    void nothingWaitsForAJobThatHasEnded() {
        pass(HALF);
        CompletableFuture<Boolean> request = gate.hold().orElseThrow();

        gate.abandon();

        assertTrue(request.getNow(false));
        assertEquals(Optional.empty(), gate.hold());
    }

    @Test
    void aShorterGapHoldsNothing() {
        pass(HALF.minusSeconds(1));

        assertEquals(Optional.empty(), gate.hold());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGapOnEitherClockHoldsRequestsUntilBothPlacesHaveResponded(boolean monotonic) {
        int before = gate.waking();
        nanos += monotonic ? HALF.toNanos() : 0;
        wall = monotonic ? wall : wall.plus(HALF);
        CompletableFuture<Boolean> request = gate.hold().orElseThrow();

        gate.responded(Place.REGISTER, before, true);
        gate.responded(Place.TARGET, gate.waking(), true);
        gate.tick();
        assertFalse(request.isDone());

        gate.responded(Place.REGISTER, gate.waking(), false);
        gate.tick();
        assertTrue(request.getNow(false));
        assertEquals(Optional.empty(), gate.hold());
    }

    @Test
    void withoutAReadablePlaceRequestsPassAfterTenSeconds() {
        pass(HALF);
        CompletableFuture<Boolean> request = gate.hold().orElseThrow();
        gate.responded(Place.REGISTER, gate.waking(), false);
        gate.responded(Place.TARGET, gate.waking(), false);

        pass(Duration.ofSeconds(9));
        gate.tick();
        assertFalse(request.isDone());

        pass(Duration.ofSeconds(1));
        gate.tick();
        assertTrue(request.getNow(false));
    }

    @Test
    void aSuccessionFailsHeldAndLaterRequests() {
        pass(HALF);
        CompletableFuture<Boolean> request = gate.hold().orElseThrow();

        gate.supersede();

        assertFalse(request.getNow(true));
        assertFalse(gate.hold().orElseThrow().getNow(true));
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
        wall = wall.plus(time);
    }
}
