package io.muster.mvcc.auth;

import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Empty tables, for a permission check that must not wait for the disk. No lease has keys in them.
enum NoRows implements TableReader, Cursor {
    INSTANCE;

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return null;
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return this;
    }

    @Override
    public boolean next() {
        return false;
    }

    @Override
    public void seek(byte[] key) {}

    @Override
    public byte[] key() {
        throw new NoSuchElementException();
    }

    @Override
    public byte[] value() {
        throw new NoSuchElementException();
    }

    @Override
    public void close() {}
}
