package io.muster.common.thread;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/// A thread that runs the tasks which its work has given to idle event loops. It does so after that work, when it
/// holds no lock. Whatever is more than a few tasks goes to the loops' own threads, so that it runs in parallel.
public final class Borrower {
    // A write's response, its dispatch to the watches, and an event for some of them.
    private static final int TASKS_MAX = 12;
    private static final int LOOPS_MAX = 4;

    private static final ThreadLocal<Borrower> OF_THREAD = ThreadLocal.withInitial(Borrower::new);

    private final Queue<LoopOwner> deferred = new ArrayDeque<>(LOOPS_MAX);
    private BooleanSupplier idle = () -> false;
    private boolean working;
    private int submitted;
    private int taken;

    private Borrower() {}

    /// Does some work, and then the tasks that it has submitted. The work must not wait for these.
    ///
    /// @param idle whether the caller has nothing else to do
    public static void run(Runnable work, BooleanSupplier idle) {
        Borrower borrower = OF_THREAD.get();
        if (borrower.working) {
            work.run();
        } else {
            borrower.runOutermost(work, idle);
        }
    }

    /// Whether the current thread will run or wake this loop after its work.
    static boolean defers(LoopOwner loop) {
        Borrower borrower = OF_THREAD.get();
        if (!borrower.working || ++borrower.submitted > TASKS_MAX) {
            return false;
        }
        Queue<LoopOwner> loops = borrower.deferred;
        return loops.contains(loop) || (loops.size() < LOOPS_MAX && loops.add(loop));
    }

    boolean takesAnother() {
        return ++taken <= TASKS_MAX && idle.getAsBoolean();
    }

    private void runOutermost(Runnable work, BooleanSupplier whenIdle) {
        idle = whenIdle;
        working = true;
        submitted = 0;
        taken = 0;
        try {
            work.run();
            for (LoopOwner loop = deferred.poll(); loop != null; loop = deferred.poll()) {
                loop.runFor(this);
            }
        } finally {
            working = false;
            for (LoopOwner loop = deferred.poll(); loop != null; loop = deferred.poll()) {
                loop.wake();
            }
        }
    }
}
