package io.muster.member.queue;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import java.util.List;

/// The writes that share a log entry.
public final class WriteBatch {
    private final long number;
    private final List<Write> writes;
    private long timeoutStartNanos;
    private long sentNanos;
    private boolean holdsSlot;
    private boolean inWindow = true;

    WriteBatch(long number, List<Write> writes, long timeoutStartNanos) {
        this.number = number;
        this.writes = writes;
        this.timeoutStartNanos = timeoutStartNanos;
    }

    /// @param inSlot whether it takes one of the slots for batches that are not full
    void sent(long nowNanos, boolean inSlot) {
        sentNanos = nowNanos;
        holdsSlot = inSlot;
    }

    /// Returns false when it held no slot.
    boolean leaveSlot() {
        boolean held = holdsSlot;
        holdsSlot = false;
        return held;
    }

    /// Returns false when its bytes have left the window before.
    boolean leaveWindow() {
        boolean was = inWindow;
        inWindow = false;
        return was;
    }

    /// Completes all futures. Their continuations run within this call.
    void complete(List<CommandOutcome> outcomes) {
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).outcome().complete(outcomes.get(i));
        }
    }

    public long number() {
        return number;
    }

    long timeoutStartNanos() {
        return timeoutStartNanos;
    }

    void restartTimeout(long nowNanos) {
        timeoutStartNanos = nowNanos;
    }

    long sentNanos() {
        return sentNanos;
    }

    long bytes() {
        long sum = 0;
        for (Write write : writes) {
            sum += write.bytes();
        }
        return sum;
    }

    List<Write> writes() {
        return writes;
    }

    public List<Command> commands() {
        Command[] commands = new Command[writes.size()];
        for (int i = 0; i < commands.length; i++) {
            commands[i] = writes.get(i).command();
        }
        return List.of(commands);
    }
}
