package io.muster.common.os;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SignalsTest {
    @Test
    void aSignalRunsItsAction() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        // without a handler this one does nothing
        Signals.on("URG", arrived::countDown);
        new ProcessBuilder("sh", "-c", "kill -URG " + ProcessHandle.current().pid())
                .start()
                .waitFor();
        assertTrue(arrived.await(10, TimeUnit.SECONDS));
    }
}
