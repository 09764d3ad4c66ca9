package io.muster.common.thread;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The thread that runs an event loop's tasks: its own or, while that sleeps, a [Borrower]. Each owner sees the
/// writes of the earlier ones.
public final class LoopOwner {
    /// The loop, whose queue must be thread-safe.
    public interface Tasks {
        /// For any thread.
        boolean isEmpty();

        /// Runs the first task, if there is one. It must not throw.
        void runFirst();

        /// Whether the loop's thread must not sleep for as long as it has planned, because of a new timer or a stop.
        boolean needsOwnThread();
    }

    private static final Object NOT_STARTED = new Object();

    // A borrower cannot interrupt a long task, such as an event for thousands of watches. So after one, the loop is
    // not lent for many times as long. A shorter limit would mistake a borrower's wait for a CPU for such a task.
    private static final long LONG_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int PAUSE_FACTOR = 10;

    private final Tasks tasks;
    // Null while the loop sleeps.
    private final AtomicReference<@Nullable Object> owner = new AtomicReference<>(NOT_STARTED);
    private volatile @Nullable Thread own;
    private volatile boolean lendable;
    private volatile long lendableFromNanos = System.nanoTime();
    private volatile boolean wanted;

    public LoopOwner(Tasks tasks) {
        this.tasks = tasks;
    }

    /// Makes the caller the loop's own thread.
    public void start() {
        own = Thread.currentThread();
        owner.set(own);
    }

    /// Allows borrowers. From now on, no task may block.
    public void lend() {
        lendable = true;
    }

    public boolean is(Thread thread) {
        return thread.equals(owner.get());
    }

    /// Call after adding a task.
    public void submitted() {
        if (owner.get() == null && !(lendable && System.nanoTime() - lendableFromNanos >= 0 && Borrower.defers(this))) {
            wake();
        }
    }

    /// Has the loop's own thread run the tasks after the current one.
    public void handOver() {
        wanted = true;
        wake();
    }

    /// Waits for a task, but at most this long. It may return earlier. For the loop's own thread.
    public void sleep(long nanos) {
        Thread self = Thread.currentThread();
        owner.set(null);
        if (!wanted && tasks.isEmpty()) {
            LockSupport.parkNanos(this, nanos);
        }
        while (!is(self) && !owner.compareAndSet(null, self)) {
            wanted = true;
            if (owner.get() != null && !is(self)) {
                LockSupport.park(this);
            }
        }
        wanted = false;
    }

    // The sleeping thread is the owner at once, so that no borrower gets in between, and nobody wakes it twice.
    void wake() {
        if (owner.compareAndSet(null, own)) {
            LockSupport.unpark(own);
        }
    }

    /// Runs the tasks of an idle loop for as long as the borrower agrees, and leaves the rest to the loop's thread.
    void runFor(Borrower borrower) {
        if (!owner.compareAndSet(null, Thread.currentThread())) {
            return;
        }
        boolean needed = true;
        long begun = System.nanoTime();
        try {
            while (!wanted && !tasks.isEmpty() && borrower.takesAnother()) {
                tasks.runFirst();
            }
            needed = tasks.needsOwnThread();
            long turn = System.nanoTime() - begun;
            if (turn > LONG_TURN_NANOS) {
                lendableFromNanos = begun + PAUSE_FACTOR * turn;
            }
        } finally {
            owner.set(null);
            if (needed || wanted || !tasks.isEmpty()) {
                wake();
            }
        }
    }
}
