package io.muster.keyspace.server.succession;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The place that keeps the text of a [HeartbeatRegister].
///
/// No method blocks. Each is one attempt with a time limit. Its future completes on any thread, or fails with
/// an exception whose message is meant for the operator.
public interface HeartbeatStore {
    /// What the place holds.
    ///
    /// @param text empty if it has no heartbeat
    /// @param version the store's own condition for a write, such as an index
    record Content(String text, String version) {}

    /// The place's name in messages, such as "the discovery token".
    String name();

    /// A linearizable read.
    CompletableFuture<Content> read();

    /// Writes the text, unless the place has changed since it was read. A failed write may be made.
    ///
    /// @return the new content; empty if another write came first
    CompletableFuture<Optional<Content>> replace(Content before, String text);
}
