package io.muster.keyspace.server.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PollThreadTest {
    @Test
    void closeEndsATaskThatSwallowsAnInterrupt() {
        var interrupts = new AtomicInteger();
        var thread = new PollThread("test", () -> {
            while (interrupts.get() < 2) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException _) {
                    interrupts.incrementAndGet();
                }
            }
        });

        assertTimeoutPreemptively(Duration.ofMinutes(1), thread::close);
        assertEquals(2, interrupts.get());
    }
}
