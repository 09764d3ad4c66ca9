package io.muster.member.queue;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The commands that share a log entry, with the futures of their outcomes.
public final class WriteBatch {
    private final long number;
    private long bornNanos;
    private final List<Command> commands = new ArrayList<>();
    private final List<CompletableFuture<CommandOutcome>> futures = new ArrayList<>();
    private int bytes;
    private long sentNanos;
    private boolean inFlight;
    private boolean onlyV3 = true;

    WriteBatch(long number, long bornNanos) {
        this.number = number;
        this.bornNanos = bornNanos;
    }

    CompletableFuture<CommandOutcome> add(Command command, int size, long nowNanos) {
        if (commands.isEmpty()) {
            // The batch's age counts from its first command, not from its creation.
            bornNanos = nowNanos;
        }
        CompletableFuture<CommandOutcome> future = new CompletableFuture<>();
        commands.add(command);
        futures.add(future);
        bytes += size;
        onlyV3 &= command instanceof Command.V3;
        return future;
    }

    void sent(long nowNanos) {
        sentNanos = nowNanos;
        inFlight = true;
    }

    /// Ends the batch's time in flight, so that it delays no other batch. It may still be applied. Returns
    /// false when it was not in flight.
    boolean land() {
        boolean was = inFlight;
        inFlight = false;
        return was;
    }

    /// Completes all futures. Their continuations run within this call.
    void complete(List<CommandOutcome> outcomes) {
        for (int i = 0; i < futures.size(); i++) {
            futures.get(i).complete(outcomes.get(i));
        }
    }

    void fail(CommandOutcome failure) {
        futures.forEach(future -> future.complete(failure));
    }

    public long number() {
        return number;
    }

    long bornNanos() {
        return bornNanos;
    }

    long sentNanos() {
        return sentNanos;
    }

    boolean isInFlight() {
        return inFlight;
    }

    public List<Command> commands() {
        return commands;
    }

    boolean isOnlyV3() {
        return onlyV3;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /// The approximate size.
    int bytes() {
        return bytes;
    }
}
