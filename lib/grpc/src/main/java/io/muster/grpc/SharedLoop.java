package io.muster.grpc;

import io.muster.common.thread.LoopOwner;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// An event loop of Netty's that other threads may borrow while it is idle: Jetty's selector to decode and admit a
/// request, and the thread that has its result to send the response. See [LoopOwner].
final class SharedLoop extends SingleThreadEventLoop {
    private static final long NANOS_BETWEEN_TIMERS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long NO_TIMER = -1;

    private final Queue<Runnable> queue;
    private final LoopOwner owner = new LoopOwner(new Tasks());
    // The timer for which the loop's thread will wake up.
    private long awaitedDeadline = NO_TIMER;

    private SharedLoop(EventLoopGroup group, Executor executor, Queue<Runnable> queue) {
        super(group, executor, false, queue, new ConcurrentLinkedQueue<>(), RejectedExecutionHandlers.reject());
        this.queue = queue;
    }

    /// One loop for each CPU.
    static EventLoopGroup group() {
        return new MultithreadEventLoopGroup(
                Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("grpc", true)) {
            @Override
            protected EventLoop newChild(Executor executor, Object... args) {
                return new SharedLoop(this, executor, new ConcurrentLinkedQueue<>());
            }
        };
    }

    LoopOwner owner() {
        return owner;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return owner.is(thread);
    }

    @Override
    protected void wakeup(boolean inEventLoop) {
        if (!inEventLoop) {
            owner.submitted();
        }
    }

    @Override
    protected void run() {
        owner.start();
        while (!confirmShutdown()) {
            if (!runAllTasks(NANOS_BETWEEN_TIMERS)) {
                awaitedDeadline = nextScheduledTaskDeadlineNanos();
                owner.sleep(awaitedDeadline == NO_TIMER ? Long.MAX_VALUE : awaitedDeadline - ticker().nanoTime());
            }
        }
    }

    private final class Tasks implements LoopOwner.Tasks {
        @Override
        public boolean isEmpty() {
            return queue.isEmpty() && !isShuttingDown();
        }

        @Override
        public void runFirst() {
            Runnable task = pollTask();
            if (task != null) {
                safeExecute(task);
            }
        }

        @Override
        public boolean needsOwnThread() {
            long next = nextScheduledTaskDeadlineNanos();
            return next != NO_TIMER && (awaitedDeadline == NO_TIMER || next < awaitedDeadline);
        }
    }
}
