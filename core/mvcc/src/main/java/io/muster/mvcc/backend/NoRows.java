package io.muster.mvcc.backend;

import org.jspecify.annotations.Nullable;

/// The view, and every cursor, of a backend that was never written.
public enum NoRows implements Backend.View, Cursor {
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
        throw new IllegalStateException("the cursor is not at a row");
    }

    @Override
    public byte[] value() {
        return key();
    }

    @Override
    public void close() {}
}
