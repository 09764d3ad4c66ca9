package io.muster.host.loop;

import java.time.Duration;

/// Runs tasks one at a time, in the order of their arrival. Every method may be called from any thread.
public interface EventLoop {
    void start();

    /// Runs a task after the waiting ones.
    void execute(Runnable task);

    /// Runs a task after a delay.
    void schedule(Runnable task, long delayNanos);

    /// Runs a task repeatedly, first after at most one pause.
    default void repeat(Runnable task, Duration pause) {
        schedule(
                () -> {
                    task.run();
                    repeat(task, pause);
                },
                pause.toNanos());
    }

    /// Lets other threads run the tasks that they submit while this loop is idle. No task may block.
    default void lendWhileIdle() {}

    /// Lets this loop's thread run the tasks that it gives to such loops, while it has no others. They start only when
    /// the task that submits them has ended.
    default void borrowIdleLoops() {}

    /// Whether the caller is a task of this loop.
    boolean isCurrent();

    /// Runs no more tasks after the current one.
    void stopNow();

    /// Runs no more tasks, and returns when the current one has ended.
    void stop();

    boolean isStopped();
}
