package io.muster.mvcc.kv;

import io.muster.mvcc.backend.Cursor;
import org.jspecify.annotations.Nullable;

/// The events of all keys from a position on, in the order in which they happened.
public final class EventCursor implements AutoCloseable {
    private final Keys keys;
    private final Cursor rows;

    public EventCursor(Keys keys, long revision, int sub) {
        if (revision < keys.totals().compactRevision()) {
            throw new IllegalArgumentException("revision " + revision + " is compacted");
        }
        this.keys = keys;
        this.rows = keys.changes(revision, sub, Math.max(revision, keys.totals().revision()));
    }

    /// Null after the last one.
    public @Nullable StoredEvent next() {
        return rows.next() ? new StoredEvent(keys, Change.read(rows)) : null;
    }

    @Override
    public void close() {
        rows.close();
    }
}
