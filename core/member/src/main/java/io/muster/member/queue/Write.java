package io.muster.member.queue;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/// A command on its way to the log.
///
/// @param bytes its approximate size
/// @param arrivalNanos when it was submitted
record Write(Command command, int bytes, long arrivalNanos, CompletableFuture<CommandOutcome> outcome) {
    private static final int SMALL_V2_BYTES = 16 << 10;
    private static final int SMALL_V3_BYTES = 1 << 10;

    /// Its size, or 0 if its request counts against a budget of the port until the response, as large requests and
    /// keepalives do.
    int unbudgetedBytes() {
        return bytes < (isV3() ? SMALL_V3_BYTES : SMALL_V2_BYTES) && !renewsLease() ? bytes : 0;
    }

    boolean renewsLease() {
        return command instanceof Command.V3(V3Content content) && content.renewsLease();
    }

    boolean isV3() {
        return command instanceof Command.V3;
    }
}
