package io.muster.host.loop;

import java.time.Duration;

/// One thread that runs tasks in the order of their arrival. Every method may be called from any thread.
public interface EventLoop {
    void start();

    /// Runs a task after the waiting ones.
    void execute(Runnable task);

    /// Runs a task after a delay.
    void schedule(Runnable task, long delayNanos);

    /// Runs a task repeatedly, first after one pause.
    default void repeat(Runnable task, Duration pause) {
        schedule(
                () -> {
                    task.run();
                    repeat(task, pause);
                },
                pause.toNanos());
    }

    /// Whether the caller is a task of this loop.
    boolean isCurrent();

    /// Runs no more tasks after the current one.
    void stopNow();

    /// Runs no more tasks, and returns when the current one has ended.
    void stop();

    boolean isStopped();
}
