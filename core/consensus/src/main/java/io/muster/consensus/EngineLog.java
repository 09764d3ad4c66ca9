package io.muster.consensus;

import io.muster.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;

/// Finds positions in the engine's log.
final class EngineLog {
    private EngineLog() {}

    static LogPosition end(EngineNode node) {
        return new LogPosition(node.lastTerm(), node.lastIndex());
    }

    /// The last entries of the oldest terms among a member's uncommitted entries.
    static List<LogPosition> uncommittedTermEnds(EngineNode node, int maxTerms) {
        List<LogPosition> ends = new ArrayList<>();
        long index = node.commitIndex();
        while (index < node.lastIndex() && ends.size() < maxTerms) {
            int term = node.termOf(index + 1);
            index = lastIndexUpTo(node, term, node.lastIndex());
            ends.add(new LogPosition(term, index));
        }
        return ends;
    }

    /// The last index up to `limit` whose entry has no later term than this. Entries that have left the heap count
    /// as term 0.
    static long lastIndexUpTo(EngineNode node, long term, long limit) {
        long low = 0;
        long high = Math.min(limit, node.lastIndex());
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (node.termOf(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// See [RaftEngine#termStart].
    static long termStart(EngineNode node) {
        long index = node.lastApplied();
        while (index > 1 && node.hasEntry(index - 1) && node.termOf(index - 1) == node.termOf(index)) {
            index--;
        }
        return index;
    }

    /// See [RaftEngine#fingerprintOf].
    static long fingerprintOf(EngineNode node, long index) {
        if (index < 1 || !node.hasEntry(index)) {
            return 0;
        }
        return node.operation(index) instanceof Operation.Batch batch ? batch.fingerprint() : node.termOf(index);
    }
}
