package io.muster.consensus;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread for long disk work that must not delay the engine. Any exception halts the member.
final class Worker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final Scheduler scheduler;
    private final EventLoop loop;
    private final Executor engine;
    private final Consumer<Throwable> halt;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean closed;

    interface Job<T> {
        T run() throws IOException;
    }

    /// @param engine runs a task on the engine's thread
    Worker(String name, Scheduler scheduler, Executor engine, Consumer<Throwable> halt) {
        this.name = name;
        this.scheduler = scheduler;
        this.engine = engine;
        this.halt = halt;
        this.loop = scheduler.newLoop(name, halt);
    }

    /// Runs a job after the waiting ones, then passes its result to `then` on the engine's thread.
    <T> void run(Job<T> job, Consumer<T> then) {
        // Not earlier, because nobody closes the engine of a member that fails to start.
        if (!started.getAndSet(true)) {
            loop.start();
        }
        loop.execute(() -> {
            try {
                if (!closed) {
                    T result = job.run();
                    engine.execute(() -> then.accept(result));
                }
            } catch (Throwable fault) {
                halt.accept(fault);
            }
        });
    }

    /// Waits for the running job, and starts no more.
    @Override
    public void close() {
        closed = true;
        CompletableFuture<Void> idle = new CompletableFuture<>();
        loop.execute(() -> idle.complete(null));
        if (started.get() && !loop.isStopped() && !scheduler.await(idle, STOP_TIMEOUT)) {
            LOG.warn("the thread {} is still working", name);
        }
        loop.stopNow();
    }
}
