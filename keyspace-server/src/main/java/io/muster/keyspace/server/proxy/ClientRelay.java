package io.muster.keyspace.server.proxy;

import io.muster.common.os.Reason;
import io.muster.grpc.Code;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.RelayChannel;
import io.muster.keyspace.server.proxy.MemberChoice.Found;
import io.muster.keyspace.server.proxy.MemberChoice.Outcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The member of one gRPC client's connection. The client has a connection to it for itself, so the member
/// applies its limits to each client, and a revocation closes no other client's streams. Thread-safe.
final class ClientRelay implements AutoCloseable {
    private final MemberChoice choice;

    // Guarded by this.
    private @Nullable Found current;
    private @Nullable CompletableFuture<Outcome> choosing;
    private boolean doubted;
    private boolean closed;

    ClientRelay(MemberChoice choice) {
        this.choice = choice;
    }

    /// Waits for the member of the next call. A choice continues if its call ends, so that short deadlines
    /// cannot keep a client at a member that does not respond.
    Outcome member(Map<String, String> identity) throws InterruptedException {
        CompletableFuture<Outcome> outcome;
        synchronized (this) {
            Found previous = current;
            if (previous != null && !doubted && choice.isUsable(previous)) {
                return previous;
            }
            outcome = choosing;
            if (outcome == null) {
                CompletableFuture<Outcome> next = new CompletableFuture<>();
                choosing = next;
                outcome = next;
                Thread.startVirtualThread(() -> next.complete(choose(previous, identity)));
            }
        }
        try {
            return outcome.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Has the member checked again before the next call.
    synchronized void doubt(RelayChannel channel) {
        doubted |= current != null && current.channel().equals(channel);
    }

    /// For the end of the client's connection, which ends its calls.
    @Override
    public synchronized void close() {
        closed = true;
        if (current != null) {
            current.channel().drain();
        }
    }

    private Outcome choose(@Nullable Found previous, Map<String, String> identity) {
        Outcome outcome;
        try {
            outcome = choice.choose(previous, identity);
        } catch (InterruptedException | RuntimeException e) {
            outcome = new MemberChoice.Refused(new Refusal(Code.UNAVAILABLE, "proxy: " + Reason.of(e)));
        }
        synchronized (this) {
            current = outcome instanceof Found found ? found : null;
            choosing = null;
            doubted = false;
            if (closed) {
                close();
            }
        }
        return outcome;
    }
}
