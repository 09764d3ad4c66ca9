package io.muster.mvcc.disk;

import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.disk.EmptyRanges.Gap;
import io.muster.mvcc.disk.EmptyRanges.Search;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the long runs of deleted rows in one table. RocksDB steps over each deleted row until a merge drops it; a
/// [SkippingCursor] jumps over the runs. Writes find most of them, and scans the rest, such as those from before a
/// restart.
final class Tombstones {
    /// A step over more entries than this has met a long run.
    static final int LONG_RUN = 200;

    // Above LONG_RUN, so that ascending deletions make a long run between two samples.
    private static final int DELETIONS_PER_SAMPLE = 256;

    /// The tables at one sequence number.
    interface Source extends AutoCloseable {
        long sequence();

        /// Scans a table without jumps.
        ///
        /// @param limited whether the cursor gives up at a long run
        RocksCursor open(Table table, byte[] from, byte @Nullable [] to, boolean limited);

        @Override
        void close();
    }

    private final Table table;
    private final Supplier<Source> newest;
    private final EmptyRanges ranges;

    // For the writing thread.
    private long deletions;
    private byte @Nullable [] sample;
    private List<Gap> pieces = List.of();

    Tombstones(Table table, Supplier<Source> newest) {
        this.table = table;
        this.newest = newest;
        this.ranges = new EmptyRanges(table);
    }

    /// See [EmptyRanges#next].
    @Nullable
    Gap next(byte[] key, long sequence) {
        return ranges.next(key, sequence);
    }

    RocksCursor open(Source source, byte[] from, byte @Nullable [] to, boolean limited) {
        return source.open(table, from, to, limited);
    }

    void beforeWrite(List<Mutation> mutations) {
        pieces = ranges.beginWrite(mutations);
    }

    /// Call it also if the write has failed.
    void afterWrite(List<Mutation> mutations) {
        ranges.endWrite();
        try {
            forgetShortPieces();
            for (Mutation mutation : mutations) {
                if (mutation.table() == table && mutation.value() == null && deletions++ % DELETIONS_PER_SAMPLE == 0) {
                    if (sample != null) {
                        search(sample, null);
                    }
                    sample = mutation.key();
                }
            }
        } catch (UncheckedIOException | BackendClosedException _) {
            // The write must keep its outcome. A read that needs these rows reports the failure.
        }
        ranges.trim();
    }

    /// Remembers the run at the start of a range, or after the known runs there, if it is long.
    void search(byte[] from, byte @Nullable [] to) {
        Search search = ranges.beginSearch(from, to);
        if (search == null) {
            return;
        }
        try (Source source = newest.get()) {
            byte[] end = search.to();
            if (startsWithLongRun(source, search.from, end)) {
                try (RocksCursor rows = open(source, search.from, end, /* limited= */ false)) {
                    ranges.found(search, rows.next() ? rows.key() : end, source.sequence());
                }
                ranges.trim();
            }
        } finally {
            ranges.endSearch(search);
        }
    }

    // Otherwise puts into an emptied range would leave many small ranges, which push out the large ones.
    private void forgetShortPieces() {
        if (!pieces.isEmpty()) {
            try (Source source = newest.get()) {
                for (Gap piece : pieces) {
                    if (!startsWithLongRun(source, piece.from(), piece.to())) {
                        ranges.forget(piece);
                    }
                }
            }
        }
    }

    private boolean startsWithLongRun(Source source, byte[] from, byte[] to) {
        try (RocksCursor rows = open(source, from, to, /* limited= */ true)) {
            return !rows.next() && rows.gaveUp();
        }
    }
}
