package io.muster.consensus;

import java.util.ArrayList;
import java.util.List;

/// The last entry of a term in a log.
record TermEnd(int term, long index) {
    /// The ends of the oldest terms among a member's uncommitted entries.
    static List<TermEnd> ofUncommitted(EngineNode node, int maxTerms) {
        List<TermEnd> ends = new ArrayList<>();
        long index = node.commitIndex();
        while (index < node.lastIndex() && ends.size() < maxTerms) {
            int term = node.termOf(index + 1);
            index = find(node, term, node.lastIndex());
            ends.add(new TermEnd(term, index));
        }
        return ends;
    }

    /// The last index up to `limit` whose entry has no later term than this. Entries that have left the heap count
    /// as term 0.
    static long find(EngineNode node, int term, long limit) {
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
}
