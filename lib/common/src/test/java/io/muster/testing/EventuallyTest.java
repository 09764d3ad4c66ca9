package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventuallyTest {
    @Test
    void retriesAfterExceptions() {
        AtomicInteger calls = new AtomicInteger();
        int result = Eventually.await(
                "the third call",
                Duration.ofMinutes(1),
                () -> {
                    if (calls.incrementAndGet() == 1) {
                        throw new IOException("not yet");
                    }
                    return calls.get();
                },
                count -> count == 3);
        assertEquals(3, result);
    }

    @Test
    void timeoutReportsTheLastResult() {
        IllegalStateException failure = assertThrows(
                IllegalStateException.class, () -> Eventually.await("one", Duration.ZERO, () -> 2, n -> n == 1));
        assertEquals("waited 0 s in vain for one; last: 2", failure.getMessage());
    }

    @Test
    void hopelessEndsTheWait() {
        assertThrows(
                Eventually.Hopeless.class,
                () -> Eventually.await("a process", () -> {
                    throw new Eventually.Hopeless("exited");
                }));
    }

    @Test
    void interruptEndsTheWaitAndIsPreserved() {
        Thread.currentThread().interrupt();
        IllegalStateException failure =
                assertThrows(IllegalStateException.class, () -> Eventually.await("nothing", () -> false));
        assertTrue(Thread.interrupted());
        assertEquals("interrupted while waiting for nothing", failure.getMessage());
    }
}
