package io.muster.keyspace;

import java.util.concurrent.CompletableFuture;

/// The outcome of a committed [Command.V3].
///
/// @param result completes once the v3 store has applied the command
public record V3Outcome(long index, CompletableFuture<?> result) implements CommandOutcome {}
