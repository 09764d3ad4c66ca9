package io.muster.keyspace.server.start;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A scheduler for one start loop, whose pauses advance the clock and take no time.
public final class InstantScheduler implements Scheduler {
    private final Consumer<Duration> onPause;
    private long nanos;

    public InstantScheduler(Consumer<Duration> onPause) {
        this.onPause = onPause;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long random() {
        return 1;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        nanos += delayNanos;
        onPause.accept(Duration.ofNanos(delayNanos));
        task.run();
    }

    @Override
    public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
        throw new UnsupportedOperationException("the start loop has no thread");
    }

    @Override
    public boolean await(CompletableFuture<?> result, Duration limit) {
        throw new UnsupportedOperationException("the start loop never blocks");
    }
}
