package io.muster.member.queue;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/// A command on its way to the log.
///
/// @param bytes its approximate size
/// @param arrivalNanos when it was submitted
record Write(Command command, int bytes, long arrivalNanos, CompletableFuture<CommandOutcome> outcome) {
    boolean isV3() {
        return command instanceof Command.V3;
    }
}
