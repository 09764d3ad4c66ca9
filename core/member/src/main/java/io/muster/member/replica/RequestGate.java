package io.muster.member.replica;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Holds writes and linearizable reads back while it is unknown whether the member may serve. For any thread.
public interface RequestGate {
    RequestGate OPEN = Optional::empty;

    /// Empty if a request may pass now. Otherwise it completes with whether the request may pass.
    Optional<CompletableFuture<Boolean>> hold();
}
