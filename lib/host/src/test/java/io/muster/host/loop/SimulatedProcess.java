package io.muster.host.loop;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A process in a simulated world. Its event loops take turns on the world's only thread, and it ends
/// between two tasks.
public final class SimulatedProcess implements Scheduler {
    private static final int TASK_NANOS_MAX = 20_000;

    private final Timeline timeline;
    private final RandomGenerator random;
    private final Runnable afterTask;

    // As with the real one, only differences mean something, and it may run over.
    private final long originNanos;
    private @Nullable Loop current;
    private long pausedUntil;
    private boolean ended;
    private int v3TaskNanosMax = TASK_NANOS_MAX;
    private long walNanos;
    private long v3StalledUntil;
    private long lastTaskEnd;

    /// @param afterTask called when a task has ended, outside the frames of the program
    public SimulatedProcess(Timeline timeline, RandomGenerator random, Runnable afterTask) {
        this.timeline = timeline;
        this.random = random;
        this.afterTask = afterTask;
        this.originNanos = random.nextLong();
    }

    /// Thrown to whoever waits in a process that ends meanwhile.
    public static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Ended() {
            super("the process has ended", null, false, false);
        }
    }

    /// Ends the process: nothing of it runs any more.
    public void end() {
        ended = true;
    }

    public boolean isEnded() {
        return ended;
    }

    /// Lets the process stand still.
    public void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, timeline.nanos() + nanos);
    }

    /// Lets each task of the event loops for v3 take up to so long, so that they fall behind the others.
    public void v3TasksTake(int nanos) {
        v3TaskNanosMax = Math.max(nanos, TASK_NANOS_MAX);
    }

    /// Lets each fsync of the engine's loop take that much longer.
    public void slowWal(long nanos) {
        walNanos = nanos;
    }

    /// Lets the loop that writes the v3 store stand still.
    public void stallV3(long nanos) {
        v3StalledUntil = Math.max(v3StalledUntil, timeline.nanos() + nanos);
    }

    /// The time at which the pauses, stalls and slow tasks that have begun will be over.
    public long delayedUntil() {
        return Math.max(lastTaskEnd, Math.max(pausedUntil, v3StalledUntil));
    }

    public boolean isPaused() {
        return pausedUntil > timeline.nanos();
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /// Runs code that blocks in [#await]. The world must end with [Timeline#endThreads].
    public LockstepThread startThread(String name, Runnable body) {
        return LockstepThread.start(timeline, this, name, body);
    }

    /// Lets the present task take that much longer. The other loops go on meanwhile.
    public void spend(long nanos) {
        if (current == null) {
            // The process is starting, and nothing depends on the order of its tasks.
            var _ = await(new CompletableFuture<>(), Duration.ofNanos(nanos));
            return;
        }
        timeline.spend(
                nanos + (current.name.startsWith("raft") ? walNanos : 0),
                owner -> owner instanceof Loop loop && loop.isIdleIn(this));
    }

    @Override
    public long nanoTime() {
        return timeline.nanos() + originNanos;
    }

    @Override
    public long random() {
        return random.nextLong();
    }

    @Override
    public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
        return new Loop(name, onFault);
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        timeline.after(delayNanos, () -> {
            if (!ended) {
                task.run();
                afterTask.run();
            }
        });
    }

    @Override
    public boolean await(CompletableFuture<?> result, Duration limit) {
        LockstepThread thread = LockstepThread.current();
        if (thread != null) {
            return thread.await(result, limit);
        }
        long until = timeline.nanos() + limit.toNanos();
        while (!result.isDone()) {
            if (ended) {
                throw new Ended();
            }
            if (!timeline.runNext(until)) {
                return false;
            }
        }
        return true;
    }

    private final class Loop implements EventLoop {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private final Consumer<Throwable> onFault;
        private final String name;
        private long busyUntil;
        private boolean started;
        private boolean awake;
        private boolean busy;
        private boolean stopped;

        Loop(String name, Consumer<Throwable> onFault) {
            this.name = name;
            this.onFault = onFault;
        }

        @Override
        public void start() {
            started = true;
            wake();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            wake();
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            timeline.at(timeline.nanos() + delayNanos, this, () -> execute(task));
        }

        @Override
        public boolean isCurrent() {
            return current == this;
        }

        @Override
        public void stopNow() {
            stopped = true;
        }

        @Override
        public void stop() {
            stopped = true;
        }

        @Override
        public boolean isStopped() {
            return stopped;
        }

        private boolean isIdleIn(SimulatedProcess process) {
            return process == SimulatedProcess.this && !busy;
        }

        private void wake() {
            if (started && !awake && !stopped && !ended && !tasks.isEmpty()) {
                awake = true;
                long stalledUntil = name.equals("v3-apply") ? v3StalledUntil : 0;
                timeline.at(Math.max(Math.max(busyUntil, pausedUntil), stalledUntil), this, this::runNext);
            }
        }

        private void runNext() {
            awake = false;
            if (stopped || ended) {
                return;
            }
            // A task that arrives during another one was scheduled before that one's end was known.
            if (isPaused() || timeline.nanos() < busyUntil) {
                wake();
                return;
            }
            Loop before = current;
            current = this;
            busy = true;
            try {
                tasks.remove().run();
            } catch (Throwable fault) {
                stopped = true;
                onFault.accept(fault);
            } finally {
                current = before;
                busy = false;
            }
            lastTaskEnd = Math.max(lastTaskEnd, timeline.nanos());
            busyUntil = timeline.nanos() + random.nextInt(name.startsWith("v3") ? v3TaskNanosMax : TASK_NANOS_MAX);
            wake();
            if (before == null) {
                afterTask.run();
            }
        }
    }
}
