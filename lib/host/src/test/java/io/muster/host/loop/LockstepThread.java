package io.muster.host.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Runs blocking code of a simulated process. The world's thread stands still while this one runs, and continues when
/// it waits. So each stretch between two waits is one event, and a run is reproducible.
public final class LockstepThread {
    private static final ScopedValue<LockstepThread> CURRENT = ScopedValue.newInstance();

    private final Timeline timeline;
    private final SimulatedProcess process;
    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore worldTurn = new Semaphore(0);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    // Counts the waits, so that only the first event for each one ends it.
    private long waits;
    private boolean interrupted;
    private boolean killed;
    private boolean returned;
    private @Nullable Throwable fault;

    /// Unwinds the thread of a process that has ended. The program must not take it for a failure to retry.
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("the process has ended", null, false, false);
        }
    }

    private LockstepThread(Timeline timeline, SimulatedProcess process) {
        this.timeline = timeline;
        this.process = process;
    }

    static LockstepThread start(Timeline timeline, SimulatedProcess process, String name, Runnable body) {
        LockstepThread thread = new LockstepThread(timeline, process);
        timeline.threads().add(thread);
        Thread.ofPlatform().name(name).daemon().start(() -> ScopedValue.where(CURRENT, thread)
                .run(() -> thread.run(body)));
        thread.wakeAfter(0, 0);
        return thread;
    }

    /// Null on the world's thread.
    static @Nullable LockstepThread current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    /// Completes when its code has returned.
    public CompletableFuture<?> ended() {
        return ended;
    }

    /// Ends its present or next wait.
    public void interrupt() {
        interrupted = true;
        wakeAfter(0, waits);
    }

    /// As [Scheduler#await], on this thread.
    boolean await(CompletableFuture<?> result, Duration limit) {
        if (!result.isDone() && !killed && !interrupted) {
            long wait = waits;
            wakeAfter(limit.toNanos(), wait);
            var _ = result.whenComplete((_, _) -> wakeAfter(0, wait));
            worldTurn.release();
            ownTurn.acquireUninterruptibly();
        }
        if (killed) {
            throw new Killed();
        }
        if (interrupted) {
            interrupted = false;
            Thread.currentThread().interrupt();
        }
        return result.isDone();
    }

    void kill() {
        killed = true;
        takeTurn();
    }

    private void run(Runnable body) {
        ownTurn.acquireUninterruptibly();
        try {
            if (!killed) {
                body.run();
            }
        } catch (Throwable thrown) {
            fault = thrown;
        }
        returned = true;
        worldTurn.release();
    }

    private void wakeAfter(long nanos, long wait) {
        timeline.after(nanos, () -> {
            if (wait != waits || returned) {
                return;
            }
            if (process.isEnded()) {
                kill();
            } else if (process.isPaused()) {
                wakeAfter(process.pausedUntil() - timeline.nanos(), wait);
            } else {
                resume();
            }
        });
    }

    private void resume() {
        takeTurn();
        if (fault != null) {
            throw new IllegalStateException("a thread of a simulated process has failed", fault);
        }
        if (returned) {
            ended.complete(true);
        }
    }

    private void takeTurn() {
        waits++;
        ownTurn.release();
        worldTurn.acquireUninterruptibly();
        if (returned) {
            timeline.threads().remove(this);
        }
    }
}
