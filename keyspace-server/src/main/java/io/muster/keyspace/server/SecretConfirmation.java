package io.muster.keyspace.server;

import io.muster.common.secret.SecretHistory;
import io.muster.common.secret.SecretRing;
import io.muster.member.Member;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Confirms a member's secrets to its [SecretHistory] once it has reached a quorum with them.
///
/// One thread runs it repeatedly.
final class SecretConfirmation implements Runnable {
    // A connection that was opened with the previous secrets proves nothing, and takes a moment to be replaced.
    private static final Duration RECONNECTION = Duration.ofSeconds(2);

    private final SecretHistory history;
    private final Member member;
    private @Nullable SecretRing waiting;
    private long due = System.nanoTime();
    private CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

    SecretConfirmation(SecretHistory history, Member member) {
        this.history = history;
        this.member = member;
        this.waiting = history.unsettled().orElse(null);
    }

    @Override
    public void run() {
        SecretRing ring = history.unsettled().orElse(null);
        if (ring != null && !ring.equals(waiting)) {
            due = System.nanoTime() + (member.members().size() > 1 ? RECONNECTION.toNanos() : 0);
        }
        waiting = ring;
        if (ring != null && attempt.isDone() && System.nanoTime() - due >= 0) {
            attempt = member.keyspace().barrier().thenAccept(failure -> {
                if (failure.isEmpty()) {
                    history.confirm(ring);
                }
            });
        }
    }
}
