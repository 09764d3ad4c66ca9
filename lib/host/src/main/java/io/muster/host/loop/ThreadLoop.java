package io.muster.host.loop;

import io.muster.common.thread.Borrower;
import io.muster.common.thread.LoopOwner;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// An event loop on a thread of its own.
final class ThreadLoop implements EventLoop {
    private static final int TASKS_BETWEEN_TIMERS = 64;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
    private final Consumer<Throwable> onFault;
    private final Thread thread;
    private final LoopOwner owner = new LoopOwner(new Tasks());
    private final BooleanSupplier idle = tasks::isEmpty;
    private volatile boolean borrows;
    private volatile boolean stopped;
    private boolean hasNewTimer;

    private record Timer(long dueNanos, Runnable task) {}

    ThreadLoop(String name, Consumer<Throwable> onFault) {
        this.onFault = onFault;
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        owner.submitted();
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        Timer timer = new Timer(System.nanoTime() + delayNanos, task);
        if (isCurrent()) {
            add(timer);
        } else {
            execute(() -> add(timer));
        }
    }

    @Override
    public void lendWhileIdle() {
        owner.lend();
    }

    @Override
    public void borrowIdleLoops() {
        borrows = true;
    }

    @Override
    public boolean isCurrent() {
        return owner.is(Thread.currentThread());
    }

    @Override
    public void stopNow() {
        stopped = true;
        owner.handOver();
    }

    @Override
    public void stop() {
        stopNow();
        if (!isCurrent()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    private void run() {
        int sinceTimers = 0;
        owner.start();
        try {
            while (!stopped) {
                Runnable task = tasks.poll();
                if (task == null || ++sinceTimers == TASKS_BETWEEN_TIMERS) {
                    sinceTimers = 0;
                    runTimers();
                }
                if (task == null) {
                    sleep();
                } else if (borrows && tasks.isEmpty()) {
                    Borrower.run(task, idle);
                } else {
                    task.run();
                }
            }
        } catch (Throwable fault) {
            fail(fault);
        }
    }

    private void fail(Throwable fault) {
        stopNow();
        onFault.accept(fault);
    }

    private void add(Timer timer) {
        timers.add(timer);
        hasNewTimer = true;
    }

    private void runTimers() {
        for (Timer next = timers.peek();
                next != null && next.dueNanos() - System.nanoTime() <= 0 && !stopped;
                next = timers.peek()) {
            timers.remove();
            next.task().run();
        }
    }

    private void sleep() {
        Timer next = timers.peek();
        long nanos = next == null ? Long.MAX_VALUE : next.dueNanos() - System.nanoTime();
        hasNewTimer = false;
        if (nanos > 0 && !stopped) {
            owner.sleep(nanos);
        }
    }

    private final class Tasks implements LoopOwner.Tasks {
        @Override
        public boolean isEmpty() {
            return tasks.isEmpty() && !stopped;
        }

        @Override
        public void runFirst() {
            Runnable task = stopped ? null : tasks.poll();
            try {
                if (task != null) {
                    task.run();
                }
            } catch (Throwable fault) {
                fail(fault);
            }
        }

        @Override
        public boolean needsOwnThread() {
            return hasNewTimer;
        }
    }
}
