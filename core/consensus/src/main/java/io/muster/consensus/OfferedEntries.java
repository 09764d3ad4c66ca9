package io.muster.consensus;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.RaftMessage;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Takes over the end of the log from a damaged member, which cannot lead and would vote for no shorter log.
/// The engine appends the entries as if a leader had sent them.
///
/// This keeps every entry that a leader may count on. If this member has acknowledged an entry in the
/// entry's own term, and that commits it, then every log that is at least as current has the entry too. So
/// the offered log differs from this one only after it. The term rises to that of the offered log first, so
/// this member never votes in an earlier one.
///
/// The engine allows one uncommitted membership change. With more, it would campaign among the voters of the
/// first one, whose majority may be a minority by now. A leader appends a change only once the previous one
/// is committed, so the entries up to the last but one are committed here.
///
/// For the engine's thread.
final class OfferedEntries {
    private final EngineNode node;
    private final Consumer<RaftMessage> engine;

    OfferedEntries(EngineNode node, Consumer<RaftMessage> engine) {
        this.node = node;
        this.engine = engine;
    }

    /// See [RaftEngine#takeOver].
    LogPosition takeOver(long from, LogPosition end, LogPosition previous, List<LogRecord.Entry> entries) {
        List<LogEntry> offered = entries.stream().map(TransferMessages::entry).toList();
        if (!entries.isEmpty()
                && node.leader() == null
                && !EngineLog.end(node).reaches(end)
                && continues(previous)
                && offered.stream().noneMatch(this::removesThisMember)) {
            int term = Math.max(node.term(), Math.toIntExact(end.term()));
            engine.accept(TransferMessages.probe(new MemberEndpoint(from), term, previous.index(), previous.term())
                    .setCommitIndex(knownCommitted(previous.index(), offered))
                    .setLogEntries(offered)
                    .build());
            // The engine has taken the sender for its leader.
            node.follow(node.term());
            LogPosition last =
                    new LogPosition(entries.getLast().term(), entries.getLast().index());
            if (continues(last)) {
                return last;
            }
        }
        return new LogPosition(node.termOf(node.commitIndex()), node.commitIndex());
    }

    // The damaged member must not rely on one that cannot lead, and is about to stop.
    private boolean removesThisMember(LogEntry entry) {
        return entry.getOperation() instanceof GroupChangeEntry change
                && !change.getMembers().contains(node.self());
    }

    private long knownCommitted(long previous, List<LogEntry> offered) {
        long[] changes = LongStream.concat(
                        LongStream.rangeClosed(node.commitIndex() + 1, previous)
                                .filter(index -> node.operation(index) instanceof GroupChangeEntry),
                        offered.stream()
                                .filter(entry -> entry.getOperation() instanceof GroupChangeEntry)
                                .mapToLong(LogEntry::getIndex))
                .toArray();
        return changes.length < 2 ? node.commitIndex() : changes[changes.length - 2];
    }

    private boolean continues(LogPosition position) {
        return position.index() >= node.commitIndex() && node.termOf(position.index()) == position.term();
    }
}
