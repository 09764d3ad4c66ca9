package io.muster.host.loop;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// An event loop on a thread of its own.
final class ThreadLoop implements EventLoop {
    private static final int TASKS_BETWEEN_TIMERS = 64;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
    private final Consumer<Throwable> onFault;
    private final Thread thread;
    private volatile boolean asleep;
    private volatile boolean stopped;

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
        if (asleep) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        Timer timer = new Timer(System.nanoTime() + delayNanos, task);
        if (isCurrent()) {
            timers.add(timer);
        } else {
            execute(() -> timers.add(timer));
        }
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void stopNow() {
        stopped = true;
        LockSupport.unpark(thread);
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
        try {
            while (!stopped) {
                Runnable task = tasks.poll();
                if (task == null || ++sinceTimers == TASKS_BETWEEN_TIMERS) {
                    sinceTimers = 0;
                    runTimers();
                }
                if (task != null) {
                    task.run();
                } else {
                    sleep();
                }
            }
        } catch (Throwable fault) {
            stopped = true;
            onFault.accept(fault);
        }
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
        asleep = true;
        if (nanos > 0 && tasks.isEmpty() && !stopped) {
            LockSupport.parkNanos(this, nanos);
        }
        asleep = false;
    }
}
