package io.muster.consensus;

import io.microraft.executor.RaftNodeExecutor;
import io.muster.host.loop.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// The event loop of the engine and the replica, as the engine uses it.
///
/// Tasks of the engine run after all waiting tasks, so one flush covers everything that was appended in
/// between. Delays are in engine time, see [EngineClock].
final class EngineThread implements RaftNodeExecutor {
    private final EventLoop loop;
    private final EngineClock clock;
    private final UnaryOperator<Runnable> delayed;
    private boolean handingOver;

    /// @param delayed gives the task to run instead of one that the engine wants to run later
    EngineThread(EventLoop loop, EngineClock clock, UnaryOperator<Runnable> delayed) {
        this.loop = loop;
        this.clock = clock;
        this.delayed = delayed;
    }

    EventLoop loop() {
        return loop;
    }

    @Override
    public void execute(Runnable task) {
        if (handingOver && loop.isCurrent()) {
            handingOver = false;
            task.run();
        } else {
            submit(task);
        }
    }

    @Override
    public void submit(Runnable task) {
        loop.execute(task);
    }

    /// Lets the next [#execute] that `call` causes run at once instead of queueing. So nothing can happen
    /// between the caller's checks and the engine's work. For the engine's thread.
    void withoutQueueing(Runnable call) {
        handingOver = true;
        try {
            call.run();
        } finally {
            handingOver = false;
        }
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        loop.schedule(delayed.apply(task), clock.realNanos(unit.toNanos(delay)));
    }
}
