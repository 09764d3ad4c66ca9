package io.muster.api.v3.watch;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Queues the tasks of the event loop and of the readers, for a test to run in its own thread.
final class ManualScheduler implements Scheduler, EventLoop {
    final Queue<Runnable> loop = new ArrayDeque<>();
    final Queue<Runnable> readers = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final Random random = new Random(1);
    private long now;

    /// Lets time pass. All timers are due afterwards.
    void advance(Duration time) {
        now += time.toNanos();
        loop.addAll(timers);
        timers.clear();
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long random() {
        return random.nextLong();
    }

    @Override
    public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
        return this;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        timers.add(task);
    }

    @Override
    public boolean await(CompletableFuture<?> result, Duration limit) {
        return result.isDone();
    }

    @Override
    public void start() {}

    @Override
    public void execute(Runnable task) {
        loop.add(task);
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        timers.add(task);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public void stopNow() {}

    @Override
    public void stop() {}

    @Override
    public boolean isStopped() {
        return false;
    }
}
