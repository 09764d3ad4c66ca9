package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class EngineWatchdogTest {
    private final EngineWatchdog watchdog = new EngineWatchdog();

    @Test
    void excusedWorkIsNotAStallButAHangAfterItIs() {
        watchdog.excuse(() -> assertEquals(Duration.ZERO, stallAfterMinutes(60)));

        assertEquals(Duration.ZERO, stallAfterMinutes(1));
        assertEquals(Duration.ofMinutes(2), stallAfterMinutes(2));
    }

    private Duration stallAfterMinutes(int minutes) {
        for (int i = 0; i < minutes; i++) {
            watchdog.check(Duration.ofMinutes(1), false);
        }
        return watchdog.stall();
    }
}
