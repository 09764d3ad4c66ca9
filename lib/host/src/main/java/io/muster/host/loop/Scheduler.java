package io.muster.host.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The source of time, threads and chance for the parts of a member.
public interface Scheduler {
    /// The clock and the threads of this process.
    Scheduler SYSTEM = reporting(_ -> {});

    /// As [#SYSTEM], but also reports the fault of every event loop here, even if the loop's own handler fails.
    static Scheduler reporting(Consumer<Throwable> onAnyFault) {
        return new SystemScheduler(onAnyFault);
    }

    /// A monotonic clock in nanoseconds, like [System#nanoTime].
    long nanoTime();

    /// A random number.
    long random();

    /// Creates an event loop that runs its first task after [EventLoop#start].
    ///
    /// @param onFault called with an exception that a task throws; the loop then runs no more tasks
    EventLoop newLoop(String name, Consumer<Throwable> onFault);

    /// Runs a short task after a delay, on any thread.
    void after(long delayNanos, Runnable task);

    /// Waits for a result. Not for tasks of an event loop.
    ///
    /// @return false when it has not arrived within the limit, or the thread was interrupted
    boolean await(CompletableFuture<?> result, Duration limit);
}
