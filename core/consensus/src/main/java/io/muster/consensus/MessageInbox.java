package io.muster.consensus;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes received messages to the engine's thread. Consecutive append requests that wait there become one, because the
/// engine would fsync each of them. May be used from any thread.
final class MessageInbox {
    private final EngineThread thread;
    private final Consumer<RaftMessage> engine;
    // The latest append request, while it waits. Guarded by this.
    private @Nullable WaitingAppend last;

    private static final class WaitingAppend {
        final List<Supplier<Trust>> trusts = new ArrayList<>(1);
        AppendEntriesRequest request;

        WaitingAppend(AppendEntriesRequest request) {
            this.request = request;
        }
    }

    MessageInbox(EngineThread thread, Consumer<RaftMessage> engine) {
        this.thread = thread;
        this.engine = engine;
    }

    /// @param trust asked just before the engine gets the message
    synchronized void add(RaftMessage message, Supplier<Trust> trust) {
        if (!(message instanceof AppendEntriesRequest request)) {
            last = null;
            thread.submit(() -> deliver(message, List.of(trust)));
            return;
        }
        if (last != null && continues(last.request, request)) {
            last.request = joined(last.request, request);
        } else {
            WaitingAppend waiting = new WaitingAppend(request);
            last = waiting;
            thread.submit(() -> deliver(take(waiting), waiting.trusts));
        }
        last.trusts.add(trust);
    }

    private synchronized AppendEntriesRequest take(WaitingAppend waiting) {
        if (waiting.equals(last)) {
            last = null;
        }
        return waiting.request;
    }

    private void deliver(RaftMessage message, List<Supplier<Trust>> trusts) {
        for (Supplier<Trust> trust : trusts) {
            if (!trust.get().admits(message)) {
                return;
            }
        }
        thread.withoutQueueing(() -> engine.accept(message));
    }

    // A leader only appends to its log, so it could have sent both requests as one.
    private static boolean continues(AppendEntriesRequest first, AppendEntriesRequest next) {
        if (first.getLogEntries().isEmpty()
                || first.getTerm() != next.getTerm()
                || !first.getSender().equals(next.getSender())) {
            return false;
        }
        LogEntry end = first.getLogEntries().getLast();
        return next.getLogEntries().isEmpty()
                ? next.getFlowControlSequenceNumber() == TransferMessages.NO_REQUEST
                : next.getPreviousLogIndex() == end.getIndex() && next.getPreviousLogTerm() == end.getTerm();
    }

    private static AppendEntriesRequest joined(AppendEntriesRequest first, AppendEntriesRequest next) {
        List<LogEntry> entries = new ArrayList<>(first.getLogEntries());
        entries.addAll(next.getLogEntries());
        AppendEntriesRequest answered = next.getLogEntries().isEmpty() ? first : next;
        return TransferMessages.probe(
                        first.getSender(), first.getTerm(), first.getPreviousLogIndex(), first.getPreviousLogTerm())
                .setLogEntries(entries)
                .setCommitIndex(Math.max(first.getCommitIndex(), next.getCommitIndex()))
                .setQuerySequenceNumber(answered.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(answered.getFlowControlSequenceNumber())
                .build();
    }
}
