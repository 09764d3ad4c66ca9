package io.muster.http.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// An executor with a few threads for costly work. Work waits in lanes of limited length, which take turns,
/// so a flood in one lane slows down no other.
public final class FairExecutor implements AutoCloseable {
    private final int waitingMax;
    private final ExecutorService threads;

    // Guarded by `this`. Contains only lanes with waiting work, the next one first.
    private final LinkedHashMap<String, Deque<Runnable>> lanes = new LinkedHashMap<>();

    /// @param waitingMax the most tasks that may wait in one lane
    public FairExecutor(String name, int threadCount, int waitingMax) {
        this.waitingMax = waitingMax;
        this.threads = Executors.newFixedThreadPool(
                threadCount, Thread.ofPlatform().name(name + "-", 1).daemon().factory());
    }

    /// Runs the work when it is its lane's turn.
    ///
    /// @throws RejectedExecutionException when too much work waits in this lane, or this executor is closed
    public void submit(String lane, Runnable work) {
        synchronized (this) {
            Deque<Runnable> waiting = lanes.computeIfAbsent(lane, _ -> new ArrayDeque<>());
            if (waiting.size() >= waitingMax) {
                throw new RejectedExecutionException(waitingMax + " tasks are waiting already");
            }
            waiting.add(work);
        }
        threads.execute(this::takeTurn);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    // Called once per task, though not in the order of submission.
    private void takeTurn() {
        Runnable work;
        synchronized (this) {
            var turn = lanes.pollFirstEntry();
            if (turn == null) {
                throw new IllegalStateException("no work is waiting");
            }
            work = turn.getValue().remove();
            if (!turn.getValue().isEmpty()) {
                lanes.put(turn.getKey(), turn.getValue());
            }
        }
        work.run();
    }
}
