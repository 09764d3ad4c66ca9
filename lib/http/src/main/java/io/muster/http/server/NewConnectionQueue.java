package io.muster.http.server;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The work for connections that have not sent a second request yet. It is done in short batches, and the
/// selector serves all other connections between two batches. So many clients that connect, wait or
/// disconnect at once delay the other clients by one batch at a time.
///
/// For the thread of one selector.
final class NewConnectionQueue {
    /// Short enough that clients do not notice it.
    static final long LOT_NANOS = 500_000;

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Consumer<Runnable> afterTheOthers;
    private final LongSupplier nanos;
    private boolean aLotIsDue;

    /// @param afterTheOthers runs a task on the same thread after all other connections have been served
    NewConnectionQueue(Consumer<Runnable> afterTheOthers, LongSupplier nanos) {
        this.afterTheOthers = afterTheOthers;
        this.nanos = nanos;
    }

    /// Queues a task that does not block.
    void add(Runnable task) {
        waiting.add(task);
        goOn();
    }

    /// Queues tasks that do not block. May be called on any thread.
    void addFromElsewhere(List<Runnable> tasks) {
        afterTheOthers.accept(() -> {
            waiting.addAll(tasks);
            goOn();
        });
    }

    private void goOn() {
        if (!aLotIsDue && !waiting.isEmpty()) {
            aLotIsDue = true;
            afterTheOthers.accept(this::serveALot);
        }
    }

    private void serveALot() {
        aLotIsDue = false;
        long begun = nanos.getAsLong();
        try {
            for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                task.run();
                if (nanos.getAsLong() - begun >= LOT_NANOS) {
                    return;
                }
            }
        } finally {
            goOn();
        }
    }
}
