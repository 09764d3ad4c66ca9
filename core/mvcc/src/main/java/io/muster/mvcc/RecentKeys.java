package io.muster.mvcc;

import io.muster.common.os.HeapShare;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The backend as the applying thread uses it, with a cache of recent rows of `LATEST` and `VALUES`. Every put needs
/// the key's previous version.
///
/// Readers share the cache. It holds only current rows, each stamped with the number of a write after which it was
/// current already, so a row is also valid for the state after any later write.
final class RecentKeys implements TableReader {
    private static final long MAX_BYTES = HeapShare.RECENT_KEYS.bytes();
    private static final int USUAL_KEY_ROW_BYTES = 64;
    private static final int USUAL_VALUE_ROW_BYTES = 192;
    private static final int MAX_ROWS_WITH_DELETIONS = 1000;

    private final Backend backend;

    // Guarded by this.
    private final RowCache keys = new RowCache(MAX_BYTES / 4, USUAL_KEY_ROW_BYTES);
    private final RowCache values = new RowCache(MAX_BYTES / 4 * 3, USUAL_VALUE_ROW_BYTES);
    private long writes;

    RecentKeys(Backend backend) {
        this.backend = backend;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return get(backend, writes(), table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return backend.scan(table, from, to);
    }

    void write(List<Mutation> mutations) {
        backend.write(mutations);
        synchronized (this) {
            writes++;
            // The keys of a large delete would push out the rows that are in use.
            boolean keepsDeletions = mutations.size() <= MAX_ROWS_WITH_DELETIONS;
            for (Mutation mutation : mutations) {
                RowCache cache = cache(mutation.table());
                if (cache != null
                        && (keepsDeletions || mutation.value() != null || cache.get(mutation.key(), writes) != null)) {
                    cache.put(mutation.key(), mutation.value(), writes);
                }
            }
        }
    }

    /// The number of writes so far.
    synchronized long writes() {
        return writes;
    }

    /// Puts the cache in front of a reader. For any thread.
    ///
    /// @param source has the state after write number `write`
    TableReader over(TableReader source, long write) {
        return new TableReader() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
                return RecentKeys.this.get(source, write, table, key);
            }

            @Override
            public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
                return source.scan(table, from, to);
            }
        };
    }

    private byte @Nullable [] get(TableReader source, long write, Table table, byte[] key) {
        RowCache.Row cached = cached(write, table, key);
        if (cached != null) {
            return cached.value();
        }
        byte[] row = source.get(table, key);
        rememberMissed(write, table, key, row);
        return row;
    }

    private synchronized void rememberMissed(long write, Table table, byte[] key, byte @Nullable [] row) {
        RowCache cache = cache(table);
        if (cache != null && row != null) {
            cache.missed((long) key.length + row.length);
        }
        remember(write, table, key, row);
    }

    private synchronized RowCache.@Nullable Row cached(long write, Table table, byte[] key) {
        RowCache cache = cache(table);
        return cache == null ? null : cache.get(key, write);
    }

    private synchronized void remember(long write, Table table, byte[] key, byte @Nullable [] row) {
        RowCache cache = cache(table);
        if (cache != null && write == writes) {
            cache.put(key, row, write);
        }
    }

    // The purger bypasses the cache, but deletes only values that no read asks for.
    private @Nullable RowCache cache(Table table) {
        return switch (table) {
            case LATEST -> keys;
            case VALUES -> values;
            default -> null;
        };
    }
}
