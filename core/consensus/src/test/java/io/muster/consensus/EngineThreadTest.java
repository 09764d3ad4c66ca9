package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EngineThreadTest {
    // Of its seconds, a thousand pass in one.
    private final EngineClock clock = new EngineClock(Duration.ofMillis(1), System::nanoTime);
    private final List<Throwable> faults = new ArrayList<>();

    @Test
    void itsDelaysAreInTheEnginesTime() throws Exception {
        EventLoop loop = Scheduler.SYSTEM.newLoop("raft-test", faults::add);
        EngineThread thread = new EngineThread(loop, clock, task -> task);
        loop.start();
        CompletableFuture<String> over = new CompletableFuture<>();
        thread.schedule(() -> over.complete("over"), 1000, TimeUnit.SECONDS);
        assertEquals("over", over.get(60, TimeUnit.SECONDS));
        loop.stop();
        assertEquals(List.of(), faults);
    }
}
