package io.muster.mvcc.disk;

import static java.util.Arrays.compareUnsigned;

import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Disjoint ranges of one table that are known to have no rows. A put cuts its range before it is written, so each
/// range is empty in every state from its sequence number on. Forgetting one is always safe. Thread-safe.
final class EmptyRanges {
    private static final int MAX_RANGES = 512;
    private static final int MAX_KEY_BYTES = 1024;
    // Stands in for the end of the table. Later keys are in no range.
    private static final byte[] LAST = HexFormat.of().parseHex("ff".repeat(16));

    /// The keys from `from` up to, but without, `to`.
    ///
    /// @param since RocksDB's sequence number of a state that had none of them
    @SuppressWarnings("ArrayRecordComponent") // compared by identity
    record Gap(byte[] from, byte[] to, long since) {}

    /// A range that is being read. Its end moves down to each put that the reader may miss.
    static final class Search {
        final byte[] from;
        private volatile byte[] to;

        private Search(byte[] from, byte[] to) {
            this.from = from;
            this.to = to;
        }

        byte[] to() {
            return to;
        }

        private void cut(byte[] key) {
            if (compareUnsigned(key, from) >= 0) {
                to = min(to, key);
            }
        }
    }

    private final Table table;
    private final NavigableMap<byte[], Gap> gaps = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Search> searches = new ArrayList<>();
    private List<Mutation> writing = List.of();

    EmptyRanges(Table table) {
        this.table = table;
    }

    /// The smallest key after this one.
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /// The first range that ends after a key, of those that are empty at a sequence number.
    synchronized @Nullable Gap next(byte[] key, long sequence) {
        Gap around = around(key);
        for (Gap gap : gaps.tailMap(around == null ? key : around.from, true).values()) {
            if (gap.since <= sequence) {
                return gap;
            }
        }
        return null;
    }

    /// Cuts the puts of a write out of all ranges, and returns the pieces. Call [#endWrite] after the write.
    synchronized List<Gap> beginWrite(List<Mutation> mutations) {
        writing = mutations;
        if (gaps.isEmpty() && searches.isEmpty()) {
            return List.of();
        }
        List<Gap> pieces = new ArrayList<>();
        for (Mutation mutation : mutations) {
            if (isPut(mutation)) {
                byte[] key = mutation.key();
                searches.forEach(search -> search.cut(key));
                Gap gap = around(key);
                if (gap != null) {
                    forget(gap);
                    pieces.add(add(gap.from, key, gap.since));
                    pieces.add(add(after(key), gap.to, gap.since));
                }
            }
        }
        pieces.removeIf(piece -> !isKnown(piece));
        return pieces;
    }

    synchronized void endWrite() {
        writing = List.of();
    }

    /// Starts a search of the first part of a range that is not known to be empty. Take the view for it afterwards.
    ///
    /// @return null if there is no such part, or it could not be remembered
    synchronized @Nullable Search beginSearch(byte[] from, byte @Nullable [] to) {
        byte[] start = firstUnknown(from);
        var search = new Search(start, unknownUntil(start, to == null ? LAST : to));
        writing.stream().filter(this::isPut).forEach(put -> search.cut(put.key()));
        if (!fits(start, search.to)) {
            return null;
        }
        searches.add(search);
        return search;
    }

    /// Records that the view of a search has no row before a key.
    synchronized void found(Search search, byte[] firstRow, long sequence) {
        // The new range is joined later, because open views can use only the older ones.
        joinNeighbours();
        byte[] start = firstUnknown(search.from);
        var _ = add(start, unknownUntil(start, min(search.to, firstRow)), sequence);
    }

    synchronized void endSearch(Search search) {
        searches.remove(search);
    }

    synchronized void forget(Gap gap) {
        if (isKnown(gap)) {
            gaps.remove(gap.from);
        }
    }

    /// Forgets the oldest ranges if there are too many.
    synchronized void trim() {
        while (gaps.size() > MAX_RANGES) {
            forget(Collections.min(gaps.values(), Comparator.comparingLong(Gap::since)));
        }
    }

    private Gap add(byte[] from, byte[] to, long since) {
        var gap = new Gap(from, Arrays.copyOf(to, Math.min(to.length, MAX_KEY_BYTES)), since);
        if (fits(from, gap.to)) {
            gaps.put(from, gap);
        }
        return gap;
    }

    private void joinNeighbours() {
        Gap last = null;
        for (Gap gap : List.copyOf(gaps.values())) {
            if (last != null && Arrays.equals(last.to, gap.from)) {
                forget(gap);
                last = add(last.from, gap.to, Math.max(last.since, gap.since));
            } else {
                last = gap;
            }
        }
    }

    private byte[] firstUnknown(byte[] from) {
        byte[] key = from;
        for (Gap gap = around(key); gap != null; gap = around(key)) {
            key = gap.to;
        }
        return key;
    }

    private byte[] unknownUntil(byte[] from, byte[] to) {
        byte[] known = gaps.ceilingKey(from);
        return known == null ? to : min(to, known);
    }

    private @Nullable Gap around(byte[] key) {
        var entry = gaps.floorEntry(key);
        return entry != null && compareUnsigned(key, entry.getValue().to) < 0 ? entry.getValue() : null;
    }

    private boolean isKnown(Gap gap) {
        return gap.equals(gaps.get(gap.from));
    }

    private boolean isPut(Mutation mutation) {
        return mutation.table() == table && mutation.value() != null;
    }

    private static boolean fits(byte[] from, byte[] to) {
        return from.length <= MAX_KEY_BYTES && compareUnsigned(from, to) < 0;
    }

    private static byte[] min(byte[] first, byte[] second) {
        return compareUnsigned(first, second) <= 0 ? first : second;
    }
}
