package io.muster.api.v3.lease;

import io.muster.consensus.RaftStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Proposes unanswered keepalives again to a new leader, which is safe because they only extend a lease. One that
/// was lost with its leader would otherwise hold up its stream until the request timeout, and clients give a lease up
/// after one TTL without a response.
final class PendingRenewals {
    private final Supplier<RaftStatus> status;

    // Guarded by this.
    private final Set<Runnable> attempts = new LinkedHashSet<>();

    // For the thread of the ticks.
    private long term;

    PendingRenewals(Supplier<RaftStatus> status) {
        this.status = status;
    }

    /// The first outcome of any attempt.
    <T> CompletableFuture<T> propose(Supplier<CompletableFuture<T>> proposal) {
        CompletableFuture<T> first = new CompletableFuture<>();
        Runnable attempt = () -> {
            var _ = proposal.get().whenComplete((outcome, fault) -> {
                if (fault == null) {
                    first.complete(outcome);
                } else {
                    first.completeExceptionally(fault);
                }
            });
        };
        attempt.run();
        synchronized (this) {
            attempts.add(attempt);
        }
        return first.whenComplete((_, _) -> remove(attempt));
    }

    void tick() {
        RaftStatus now = status.get();
        if (now.leaderId() != 0 && now.term() != term) {
            term = now.term();
            pending().forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> pending() {
        return List.copyOf(attempts);
    }

    private synchronized void remove(Runnable attempt) {
        attempts.remove(attempt);
    }
}
