package io.muster.storage;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The positions of the log's entries in its segments. A segment also contains entries that were truncated
/// later, so it cannot be read on its own. May be used from any thread.
final class EntryIndex {
    // The index has one item for about this many bytes, and a read reads at least as many.
    private static final int RUN_BYTES = 1 << 16;

    // By the index of the first entry. A run is valid up to the first entry of the next.
    private final TreeMap<Long, Run> runs = new TreeMap<>();
    private @Nullable Run growing;
    private long after;
    private long last;
    private long flushed;
    private long bytes;

    private static final class Run {
        private final Path segment;
        private final int start;
        // The size of all earlier entries.
        private final long before;
        private int end;
        private int count;

        Run(Path segment, int start, long before) {
            this.before = before;
            this.segment = segment;
            this.start = start;
        }
    }

    /// A part of a segment with consecutive entries, which are valid up to `lastIndex`.
    record Span(Path segment, int start, int end, long lastIndex) {}

    /// @param after the index after which entries are wanted
    EntryIndex(long after) {
        this.after = after;
    }

    /// Adds a record that occupies a segment from `start` to `end`.
    synchronized void add(LogRecord record, Path segment, int start, int end) {
        switch (record) {
            case LogRecord.Entry entry -> addEntry(entry.index(), segment, start, end);
            case LogRecord.Truncated truncated -> truncate(truncated.fromIndex());
            // Earlier entries may differ from those that the snapshot was made of.
            case LogRecord.Replaced replaced -> forgetThrough(replaced.index());
            case LogRecord.Head _, LogRecord.Vote _, LogRecord.Committed _ -> {}
        }
    }

    private void addEntry(long index, Path segment, int start, int end) {
        if (index != last + 1) {
            truncate(index);
        }
        last = index;
        if (index <= after) {
            return;
        }
        Run run = growing;
        if (run == null || end - run.start > RUN_BYTES || !run.segment.equals(segment)) {
            run = new Run(segment, start, bytes);
            runs.put(index, run);
            growing = run;
        }
        run.end = end;
        run.count++;
        bytes += end - start;
    }

    private void truncate(long fromIndex) {
        runs.tailMap(fromIndex).clear();
        growing = null;
        last = fromIndex - 1;
        flushed = Math.min(flushed, last);
    }

    /// Records that all entries so far are in their files.
    synchronized void flushed() {
        flushed = last;
    }

    /// Forgets the entries up to this index.
    synchronized void forgetThrough(long index) {
        after = Math.max(after, index);
        Long needed = runs.floorKey(after + 1);
        if (needed != null) {
            runs.headMap(needed).clear();
        }
    }

    /// The index after which the entries are known.
    synchronized long after() {
        return after;
    }

    /// About the size of the known entries from this index on.
    synchronized long bytesFrom(long index) {
        long first = Math.max(index, after + 1);
        Map.Entry<Long, Run> found = runs.floorEntry(first);
        if (found == null || first > last) {
            return 0;
        }
        Run run = found.getValue();
        Map.Entry<Long, Run> next = runs.higherEntry(first);
        long inRun = (next == null ? bytes : next.getValue().before) - run.before;
        return bytes - run.before - inRun * (first - found.getKey()) / run.count;
    }

    /// The span that contains an entry; null when it is forgotten or not flushed.
    synchronized @Nullable Span find(long index) {
        Map.Entry<Long, Run> found = runs.floorEntry(index);
        if (found == null || index <= after || index > flushed) {
            return null;
        }
        Long next = runs.higherKey(index);
        Run run = found.getValue();
        return new Span(run.segment, run.start, run.end, next == null ? flushed : Math.min(flushed, next - 1));
    }
}
