package io.muster.mvcc.backend;

import org.jspecify.annotations.Nullable;

/// Reads tables whose keys are sorted as unsigned bytes. Returned arrays must not be modified.
public interface TableReader {
    byte @Nullable [] get(Table table, byte[] key);

    /// The rows from `from` up to, but without, `to`.
    ///
    /// @param to null for the end of the table
    Cursor scan(Table table, byte[] from, byte @Nullable [] to);
}
