package io.muster.host.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.thread.Borrower;
import io.muster.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A loop that other threads borrow.
class ThreadLoopTest {
    private static final int THREADS = 4;
    private static final int TASKS = 5_000;

    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();
    private final ThreadLoop loop = new ThreadLoop("lent", fault::complete);

    @AfterEach
    void stop() {
        loop.stop();
    }

    @Test
    void aBorrowerRunsItsTaskAfterItsWork() throws Exception {
        lend();
        List<Boolean> current = new ArrayList<>();
        borrow(() -> current.add(loop.isCurrent()));
        assertEquals(List.of(true), current);
        assertFalse(loop.isCurrent());
    }

    @Test
    void aLoopThatIsNotLentOrABusyBorrowerUsesTheLoopsThread() throws Exception {
        loop.start();
        for (int i = 0; i < 100; i++) {
            assertEquals("lent", threadOfTask(true).getName());
        }
        loop.lendWhileIdle();
        for (int i = 0; i < 100; i++) {
            assertEquals("lent", threadOfTask(false).getName());
        }
    }

    @Test
    void aBorrowersTimerWakesTheSleepingThread() throws Exception {
        lend();
        CompletableFuture<Thread> timer = new CompletableFuture<>();
        borrow(() -> loop.schedule(() -> timer.complete(Thread.currentThread()), 1_000_000));
        assertEquals("lent", await(timer).getName());
    }

    @Test
    void aFaultStopsTheLoopAndNotItsBorrower() throws Exception {
        lend();
        RuntimeException thrown = new IllegalStateException("planted");
        borrow(() -> {
            throw thrown;
        });
        assertSame(thrown, await(fault));
        assertTrue(loop.isStopped());
    }

    @Test
    void stopWaitsForABorrowedTask() throws Exception {
        lend();
        Thread stopper = new Thread(loop::stop);
        borrow(() -> {
            stopper.start();
            Eventually.await("a waiting stop", () -> loop.isStopped() && stopper.getState() == Thread.State.WAITING);
        });
        stopper.join();
        assertFalse(fault.isDone());
    }

    @Test
    void tasksOfManyThreadsRunOneAtATimeAndInOrder() throws Exception {
        lend();
        List<Integer> ran = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Future<?>> submitters = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                int first = thread * TASKS;
                submitters.add(threads.submit(() -> submitAll(first, ran)));
            }
            for (Future<?> submitter : submitters) {
                submitter.get();
            }
        }
        assertEquals(THREADS * TASKS, ran.size());
        int[] next = new int[THREADS];
        ran.forEach(task -> assertEquals(next[task / TASKS]++, task % TASKS));
    }

    // Waiting for every other task lets the loop fall asleep often, and would show a lost wake-up.
    private void submitAll(int first, List<Integer> ran) {
        for (int i = 0; i < TASKS; i++) {
            int task = first + i;
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            Runnable submit = () -> loop.execute(() -> done.complete(ran.add(task)));
            if (task % 3 == 0) {
                submit.run();
            } else {
                Borrower.run(submit, () -> true);
            }
            if (i % 2 == 1) {
                done.orTimeout(1, TimeUnit.MINUTES).join();
            }
        }
    }

    private void lend() {
        loop.lendWhileIdle();
        loop.start();
    }

    // Repeats until it finds the loop idle, and only then runs the task.
    private void borrow(Runnable task) {
        Thread borrower = Thread.currentThread();
        CompletableFuture<Boolean> borrowed = new CompletableFuture<>();
        Runnable ifBorrowed = () -> {
            if (Thread.currentThread().equals(borrower) && borrowed.complete(true)) {
                task.run();
            }
        };
        Eventually.await("an idle loop", () -> {
            Borrower.run(() -> loop.execute(ifBorrowed), () -> true);
            return borrowed.isDone();
        });
    }

    private Thread threadOfTask(boolean idle) throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Borrower.run(() -> loop.execute(() -> thread.complete(Thread.currentThread())), () -> idle);
        return await(thread);
    }

    private static <T> T await(CompletableFuture<T> result) throws Exception {
        return result.get(1, TimeUnit.MINUTES);
    }
}
