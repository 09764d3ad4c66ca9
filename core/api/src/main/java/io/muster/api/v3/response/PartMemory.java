package io.muster.api.v3.response;

import com.google.protobuf.ByteString;
import io.muster.common.admission.Budget;
import io.muster.host.loop.Scheduler;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The memory for the loaded parts of all streamed responses. Loads wait for it in the order of their arrival. While
/// any does, parts are taken back from clients that stall or are slow, so those cannot hold up the others.
/// Thread-safe.
public final class PartMemory {
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Budget budget;
    private final Scheduler scheduler;
    // Guarded by this, like the fields of all claims.
    private final SequencedSet<Claim> waiting = new LinkedHashSet<>();
    private final SequencedSet<Claim> inUse = new LinkedHashSet<>();
    private boolean reclaiming;

    /// @param budget must have no other users
    public PartMemory(Budget budget, Scheduler scheduler) {
        this.budget = budget;
        this.scheduler = scheduler;
    }

    /// The memory of one part.
    final class Claim {
        private long held;
        private long wanted;
        private CompletableFuture<Void> turn = CompletableFuture.allOf();
        private @Nullable ByteString content;
        private long filledNanos;
        private long usedNanos;
        private boolean closed;

        /// Grows to this size, unless it would have to wait or overtake others.
        boolean cover(long bytes) {
            synchronized (PartMemory.this) {
                long more = Math.min(bytes, budget.most()) - held;
                return !closed && (more <= 0 || (waiting.isEmpty() && take(more)));
            }
        }

        /// Gives up what it holds, and completes once it has this size or is closed.
        CompletableFuture<Void> await(long bytes) {
            CompletableFuture<Void> granted = new CompletableFuture<>();
            change(() -> {
                clear();
                if (closed) {
                    granted.complete(null);
                    return;
                }
                wanted = Math.min(bytes, budget.most());
                turn = granted;
                waiting.add(this);
            });
            return granted;
        }

        /// Keeps a loaded part, and gives up the memory that only its encoding needed.
        void fill(ByteString bytes) {
            change(() -> {
                if (!closed) {
                    budget.force(bytes.size() - held);
                    held = bytes.size();
                    content = bytes;
                    filledNanos = scheduler.nanoTime();
                }
            });
        }

        /// The part; null if it was taken back. That happens only after this call, so each load brings progress.
        @Nullable
        ByteString use() {
            synchronized (PartMemory.this) {
                if (content != null) {
                    usedNanos = scheduler.nanoTime();
                    inUse.add(this);
                }
                return content;
            }
        }

        void release() {
            change(this::clear);
        }

        void close() {
            CompletableFuture<Void> pending;
            synchronized (PartMemory.this) {
                closed = true;
                waiting.remove(this);
                pending = turn;
            }
            release();
            pending.complete(null);
        }

        private boolean take(long bytes) {
            if (budget.used() == 0) {
                // Whatever else draws on the same pool, one response proceeds.
                budget.force(bytes);
            } else if (!budget.tryEnter(bytes)) {
                return false;
            }
            held += bytes;
            return true;
        }

        private void clear() {
            budget.leave(held);
            held = 0;
            content = null;
            inUse.remove(this);
        }
    }

    Claim claim() {
        return new Claim();
    }

    /// Whether a part may be loaded before its client needs it.
    synchronized boolean isPlentiful() {
        return waiting.isEmpty() && budget.used() < budget.most() / 4;
    }

    /// Makes a change under the lock, and then starts the loads that fit.
    private void change(Runnable change) {
        List<CompletableFuture<Void>> granted = new ArrayList<>(0);
        synchronized (this) {
            change.run();
            while (!waiting.isEmpty() && makeRoom(waiting.getFirst())) {
                granted.add(waiting.removeFirst().turn);
            }
            if (!waiting.isEmpty() && !reclaiming) {
                reclaiming = true;
                scheduler.after(IDLE_NANOS / 2, () -> change(() -> reclaiming = false));
            }
        }
        granted.forEach(turn -> turn.complete(null));
    }

    private boolean makeRoom(Claim claim) {
        if (claim.take(claim.wanted)) {
            return true;
        }
        long now = scheduler.nanoTime();
        for (Claim holder : List.copyOf(inUse)) {
            if (now - holder.usedNanos > IDLE_NANOS || now - holder.filledNanos > HOLD_NANOS) {
                holder.clear();
                if (claim.take(claim.wanted)) {
                    return true;
                }
            }
        }
        return false;
    }
}
