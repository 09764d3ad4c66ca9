package io.muster.mvcc.disk;

import static java.util.Arrays.compareUnsigned;

import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.disk.EmptyRanges.Gap;
import org.jspecify.annotations.Nullable;

/// Scans the stretches between the known runs of [Tombstones], each with its own iterator, and reports new runs.
final class SkippingCursor implements Cursor {
    // An iterator that gives up loses its position. Copying every key for that would slow down counts.
    private static final int ROWS_PER_MARK = 64;
    private static final int MAX_SEARCHES = 64;

    private final Tombstones tombstones;
    private final Tombstones.Source source;
    private final boolean ownsSource;
    private final byte[] from;
    private final byte @Nullable [] to;
    private byte @Nullable [] target;
    private int searches;

    // The current stretch, and the run after it.
    private RocksCursor rows;
    private byte[] start;
    private @Nullable Gap ahead;

    // The position: this many rows from the mark on were returned.
    private byte[] mark;
    private int steps;

    /// @param ownsSource whether to close the source with this cursor
    SkippingCursor(
            Tombstones tombstones, Tombstones.Source source, boolean ownsSource, byte[] from, byte @Nullable [] to) {
        this.tombstones = tombstones;
        this.source = source;
        this.ownsSource = ownsSource;
        this.from = from;
        this.to = to;
        this.start = from;
        this.mark = from;
        this.rows = stretchAt(from);
    }

    @Override
    public boolean next() {
        if (target != null) {
            moveTo(target);
            target = null;
        } else if (steps == ROWS_PER_MARK) {
            mark = rows.key();
            steps = 1;
        }
        while (!rows.next()) {
            if (rows.gaveUp()) {
                passLongRun();
            } else if (ahead != null) {
                replaceRows(stretchAt(ahead.to()));
            } else {
                return false;
            }
        }
        steps++;
        return true;
    }

    @Override
    public void seek(byte[] key) {
        target = compareUnsigned(key, from) < 0 ? from : key;
    }

    @Override
    public byte[] key() {
        return rows.key();
    }

    @Override
    public byte[] value() {
        return rows.value();
    }

    @Override
    public void close() {
        rows.close();
        if (ownsSource) {
            source.close();
        }
    }

    private void moveTo(byte[] key) {
        if (compareUnsigned(key, start) < 0 || (ahead != null && compareUnsigned(key, ahead.from()) >= 0)) {
            replaceRows(stretchAt(key));
        } else {
            rows.seek(key);
            mark = key;
            steps = 0;
        }
    }

    // Jumps over the run if the source is recent enough for that, and steps through the rest of the stretch otherwise.
    private void passLongRun() {
        replaceRows(tombstones.open(source, start, end(), /* limited= */ false));
        rows.seek(mark);
        for (int step = 0; step < steps; step++) {
            var _ = rows.next();
        }
        if (searches++ < MAX_SEARCHES) {
            byte[] position = steps == 0 ? mark : EmptyRanges.after(rows.key());
            tombstones.search(position, to);
            if (contains(tombstones.next(position, source.sequence()), position)) {
                replaceRows(stretchAt(position));
            }
        }
    }

    private RocksCursor stretchAt(byte[] key) {
        start = key;
        Gap gap = tombstones.next(start, source.sequence());
        while (gap != null && contains(gap, start)) {
            start = gap.to();
            gap = tombstones.next(start, source.sequence());
        }
        ahead = gap != null && (to == null || compareUnsigned(gap.from(), to) < 0) ? gap : null;
        mark = start;
        steps = 0;
        return tombstones.open(source, start, end(), /* limited= */ true);
    }

    private byte @Nullable [] end() {
        return ahead == null ? to : ahead.from();
    }

    private void replaceRows(RocksCursor next) {
        rows.close();
        rows = next;
    }

    // The range is one that ends after the key.
    private static boolean contains(@Nullable Gap gap, byte[] key) {
        return gap != null && compareUnsigned(gap.from(), key) <= 0;
    }
}
