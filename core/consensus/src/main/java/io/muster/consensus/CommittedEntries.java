package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;

/// The protection of committed entries. A leader that has a different entry in place of a committed one has
/// lost its data, or leads another group. The engine would follow it silently, and the member's state would
/// then match no log. For the engine's thread.
final class CommittedEntries {
    private static final String REMEDY = "; keep this data directory, which may have writes that the leader lacks."
            + " etcdctl backup --data-dir saves them, and node-agent join sets the data aside and joins anew";

    private final EngineNode node;
    private final EngineStore store;

    CommittedEntries(EngineNode node, EngineStore store) {
        this.node = node;
        this.store = store;
    }

    /// Compares a leader's entries, and the entry before them, with the committed ones.
    ///
    /// @throws IllegalStateException when one differs, naming both entries
    void check(AppendEntriesRequest request) {
        if (request.getTerm() < node.term()) {
            return;
        }
        compare(request.getSender(), request.getPreviousLogIndex(), request.getPreviousLogTerm());
        for (LogEntry entry : request.getLogEntries()) {
            if (entry.getIndex() > node.lastIndex()) {
                return;
            }
            compare(request.getSender(), entry.getIndex(), entry.getTerm());
            compareBatch(request.getSender(), entry);
        }
    }

    // Two bootstraps use the same terms. Before either has a history ID, only the batches tell them apart.
    private void compareBatch(RaftEndpoint leader, LogEntry entry) {
        long index = entry.getIndex();
        if (node.hasEntry(index)
                && node.termOf(index) == entry.getTerm()
                && node.operation(index) instanceof Operation.Batch own
                && entry.getOperation() instanceof Operation.Batch other
                && own.number() != other.number()) {
            throw new IllegalStateException("this member belongs to another history than its cluster: the leader,"
                    + " member " + leader + ", has another entry " + index + " of term " + entry.getTerm()
                    + REMEDY);
        }
    }

    private void compare(RaftEndpoint leader, long index, int term) {
        int known = index > node.commitIndex() ? 0 : node.termOf(index);
        // Terms never decrease in a log, which also bounds those of the entries that have left the heap.
        boolean tooNew = index < node.snapshotIndex() && term > node.snapshot().getTerm();
        if (tooNew || (known != 0 && known != term)) {
            // After a restart, the member must still know which entries are committed.
            store.noteApplied();
            throw contradiction(
                    leader,
                    index,
                    "there it is of term " + term + ", here one of "
                            + (known == 0 ? "an earlier term" : "term " + known) + " is committed");
        }
    }

    /// The fault that halts a member, before the leader can replace a committed entry.
    static IllegalStateException contradiction(RaftEndpoint leader, long index, String evidence) {
        return new IllegalStateException(
                "the leader, member " + leader + ", contradicts entry " + index + " of the log: " + evidence + REMEDY);
    }
}
