package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.List;
import java.util.function.BiConsumer;

/// The repair of the engine's handling of append requests that start at the end of its snapshot, or before
/// it.
///
/// A follower knows the index and term of its snapshot's last entry. But MicroRaft 0.7 looks for the entry
/// itself. It refuses the request when that entry is gone and other entries follow the snapshot. The leader
/// never gets past that point: it tries one entry earlier, learns through its own snapshot that the
/// follower has got this far, and starts again. This happens to a former leader whose log is a snapshot and
/// uncommitted entries. It also happens to a follower that installed a snapshot, when the acknowledgement
/// of the entries after it is lost.
///
/// So such a request is rewritten. Entries that the follower has already are omitted, which moves the start
/// of the request past the snapshot. Entries in the log that contradict the request from its first entry on
/// are removed first, as Raft requires. If a request starts before the whole log, the entries in the
/// snapshot are omitted: they are committed, so the leader has the same ones.
final class SnapshotBoundary {
    private final EngineNode node;
    private final BiConsumer<Long, RaftMessage> send;

    /// @param send sends a response that the engine would not give
    SnapshotBoundary(EngineNode node, BiConsumer<Long, RaftMessage> send) {
        this.node = node;
        this.send = send;
    }

    /// Passes the request to the engine in a form that it handles as Raft requires. For the engine's
    /// thread.
    void handle(AppendEntriesRequest request) {
        if (beginsBeforeTheLog(request)) {
            goOnFromSnapshot(request);
            return;
        }
        if (!beginsAtHiddenSnapshot(request)) {
            node.handle(request);
            return;
        }
        List<LogEntry> entries = request.getLogEntries();
        int known = 0;
        while (known < entries.size() && isThere(entries.get(known))) {
            known++;
        }
        if (known > 0) {
            LogEntry last = entries.get(known - 1);
            node.handle(from(last.getIndex(), last.getTerm(), entries.subList(known, entries.size()), request));
        } else if (entries.isEmpty()) {
            answer(request, request.getPreviousLogIndex());
        } else {
            node.truncateFrom(request.getPreviousLogIndex() + 1);
            node.handle(request);
        }
    }

    private boolean beginsBeforeTheLog(AppendEntriesRequest request) {
        long previous = request.getPreviousLogIndex();
        boolean asks = previous > 0 || !request.getLogEntries().isEmpty();
        return asks
                && request.getTerm() >= node.term()
                && previous < node.snapshotIndex()
                && !node.hasEntry(Math.max(1, previous));
    }

    private void goOnFromSnapshot(AppendEntriesRequest request) {
        long last = request.getPreviousLogIndex() + request.getLogEntries().size();
        if (last <= node.snapshotIndex()) {
            answer(request, last);
        } else {
            int known = Math.toIntExact(node.snapshotIndex() - request.getPreviousLogIndex());
            List<LogEntry> entries = request.getLogEntries();
            handle(from(
                    node.snapshotIndex(), node.snapshot().getTerm(), entries.subList(known, entries.size()), request));
        }
    }

    private boolean beginsAtHiddenSnapshot(AppendEntriesRequest request) {
        long previous = request.getPreviousLogIndex();
        return request.getTerm() >= node.term()
                && previous > 0
                && previous == node.snapshotIndex()
                && request.getPreviousLogTerm() == node.snapshot().getTerm()
                && node.lastIndex() > previous
                && !node.hasEntry(previous);
    }

    private boolean isThere(LogEntry entry) {
        return node.hasEntry(entry.getIndex()) && node.termOf(entry.getIndex()) == entry.getTerm();
    }

    // The engine gets a heartbeat from the leader. Its response, "I have nothing", does no harm, and ours
    // contains more.
    private void answer(AppendEntriesRequest probe, long known) {
        RaftEndpoint leader = probe.getSender();
        int term = probe.getTerm();
        node.handle(TransferMessages.probe(leader, term, 0, 0).build());
        if (node.term() == term) {
            send.accept(
                    MemberEndpoint.idOf(leader),
                    node.models()
                            .createAppendEntriesSuccessResponseBuilder()
                            .setGroupId(MessageKind.GROUP)
                            .setSender(node.node().getLocalEndpoint())
                            .setTerm(term)
                            .setLastLogIndex(known)
                            .setQuerySequenceNumber(probe.getQuerySequenceNumber())
                            .setFlowControlSequenceNumber(probe.getFlowControlSequenceNumber())
                            .build());
        }
    }

    private AppendEntriesRequest from(long index, int term, List<LogEntry> entries, AppendEntriesRequest request) {
        return node.models()
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setPreviousLogIndex(index)
                .setPreviousLogTerm(term)
                .setCommitIndex(request.getCommitIndex())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .setLogEntries(entries)
                .build();
    }
}
