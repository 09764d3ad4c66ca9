package io.muster.mvcc;

import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import org.jspecify.annotations.Nullable;

/// Takes the backend's place behind the cache on a thread that must not wait: every read ends with [Needed].
enum NoDisk implements TableReader {
    INSTANCE;

    /// The cache lacks a row.
    static final class Needed extends RuntimeException {
        private Needed() {
            super(null, null, false, false);
        }
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        throw new Needed();
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        throw new Needed();
    }
}
