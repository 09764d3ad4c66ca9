package io.muster.mvcc.backend;

/// Ascending rows of a table. It starts before the first row, and is for one thread.
public interface Cursor extends AutoCloseable {
    /// Moves to the next row; false at the end.
    boolean next();

    /// Makes [#next] move to the first row at or after this key, which must be greater than the current one.
    void seek(byte[] key);

    byte[] key();

    byte[] value();

    @Override
    void close();
}
