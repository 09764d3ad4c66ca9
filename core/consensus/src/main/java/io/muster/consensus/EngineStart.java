package io.muster.consensus;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The start of the engine: it restores the replica, starts the node, and applies the committed entries.
final class EngineStart {
    private final EngineNode node;
    private final EngineThread thread;
    private final LongSupplier committed;
    private final Consumer<Throwable> halt;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    /// @param committed the last entry that is known to be committed
    EngineStart(EngineNode node, EngineThread thread, LongSupplier committed, Consumer<Throwable> halt) {
        this.node = node;
        this.thread = thread;
        this.committed = committed;
        this.halt = halt;
    }

    /// Starts the engine's thread. Completes when the committed entries are applied.
    CompletableFuture<Void> run(Runnable restore) {
        // One task, because another member can make this one a candidate at any moment, and those apply nothing.
        thread.submit(() -> recover(restore));
        thread.loop().start();
        return started;
    }

    /// Fails a start that has not completed.
    void halted(Throwable fault) {
        started.completeExceptionally(fault);
    }

    private void recover(Runnable restore) {
        try {
            restore.run();
        } catch (RuntimeException | Error fault) {
            startedWith(fault);
            return;
        }
        thread.withoutQueueing(() -> {
            var _ = node.node()
                    .start()
                    .thenRun(this::applyWhatIsCommitted)
                    .whenComplete((_, fault) -> startedWith(fault));
        });
    }

    private void startedWith(@Nullable Throwable fault) {
        if (fault == null) {
            started.complete(null);
        } else {
            halt.accept(fault.getCause() == null ? fault : fault.getCause());
            started.completeExceptionally(fault);
        }
    }

    // The engine itself would wait until a leader tells it the commit index.
    private void applyWhatIsCommitted() {
        node.commit(Math.min(committed.getAsLong(), node.lastIndex()));
    }
}
