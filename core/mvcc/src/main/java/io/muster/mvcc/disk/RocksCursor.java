package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Cursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

/// Copies a key or a value to the heap only when it is asked for.
final class RocksCursor implements Cursor {
    private final RocksIterator rows;
    private final Guard guard;
    private final byte[] from;
    private final boolean limited;
    private byte @Nullable [] target;
    private byte @Nullable [] key;
    private byte @Nullable [] value;
    private boolean atRow;
    private boolean gaveUp;

    RocksCursor(RocksIterator rows, Guard guard, byte[] from, boolean limited) {
        this.rows = rows;
        this.guard = guard;
        this.from = from;
        this.limited = limited;
        this.target = from;
    }

    @Override
    public boolean next() {
        return guard.call(this::advance);
    }

    /// Whether [#next] returned false because it reached its limit of skipped entries.
    boolean gaveUp() {
        return gaveUp;
    }

    @Override
    public void seek(byte[] next) {
        target = Arrays.compareUnsigned(next, from) < 0 ? from : next;
    }

    @Override
    public byte[] key() {
        if (key == null) {
            key = guard.call(() -> row().key());
        }
        return key;
    }

    @Override
    public byte[] value() {
        if (value == null) {
            value = guard.call(() -> row().value());
        }
        return value;
    }

    @Override
    public void close() {
        guard.close();
    }

    private boolean advance() throws RocksDBException {
        if (target != null) {
            rows.seek(target);
        } else if (atRow) {
            rows.next();
        }
        target = null;
        key = null;
        value = null;
        atRow = rows.isValid();
        gaveUp = !atRow && isIncomplete();
        return atRow;
    }

    private boolean isIncomplete() throws RocksDBException {
        try {
            // a damaged file looks like the end of the table
            rows.status();
            return false;
        } catch (RocksDBException e) {
            if (limited && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return true;
            }
            throw e;
        }
    }

    private RocksIterator row() {
        if (!atRow) {
            throw new IllegalStateException("the cursor is not at a row");
        }
        return rows;
    }
}
