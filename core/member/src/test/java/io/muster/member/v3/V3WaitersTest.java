package io.muster.member.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class V3WaitersTest {
    private static final List<Optional<V3Error>> TIMED_OUT = List.of(Optional.of(V3Error.TIMEOUT));

    private long nanos;
    private final ApplyClock clock = new ApplyClock(() -> nanos);
    private final V3Waiters waiters = new V3Waiters(clock, Duration.ofSeconds(7).toNanos(), 0);
    private final List<Optional<V3Error>> outcomes = new ArrayList<>();

    @BeforeEach
    void awaitSecondEntry() {
        waiters.await(2, error -> outcomes.add(Optional.ofNullable(error)));
    }

    @Test
    void requestOutlastsALargeEntryBeforeIt() {
        work(2000, 30);
        clock.entryEnded();
        waiters.applied(1);
        pass(1000);
        waiters.applied(2);
        assertEquals(List.of(Optional.empty()), outcomes);
    }

    @Test
    void requestTimesOutIfTheStoreHangsInALargeEntry() {
        work(2000, 1);
        pass(9900);
        assertEquals(List.of(), outcomes);
        pass(200);
        assertEquals(TIMED_OUT, outcomes);
    }

    @Test
    void requestTimesOutIfTheStoreCrawls() {
        work(8, 1000);
        assertEquals(TIMED_OUT, outcomes);
    }

    @Test
    void finishedEntryExcusesNoLaterDelay() {
        work(2000, 1);
        clock.entryEnded();
        pass(7100);
        assertEquals(TIMED_OUT, outcomes);
    }

    private void work(int steps, int millisEach) {
        for (int step = 0; step < steps; step++) {
            clock.progressed();
            pass(millisEach);
        }
    }

    private void pass(int millis) {
        nanos += Duration.ofMillis(millis).toNanos();
        waiters.tick();
    }
}
