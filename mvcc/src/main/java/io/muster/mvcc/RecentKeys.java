package io.muster.mvcc;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The backend as the applying thread uses it, with a cache of the rows of `LATEST` that it used last. Every put needs
/// the key's previous version.
final class RecentKeys implements TableReader {
    private static final int MAX_KEYS = 16_384;
    private static final int MAX_KEY_BYTES = 256;
    private static final byte[] ABSENT = {};

    private final Backend backend;
    private final SequencedMap<String, byte[]> rows = new LinkedHashMap<>(16, 0.75f, true);

    RecentKeys(Backend backend) {
        this.backend = backend;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        if (!isCached(table, key)) {
            return backend.get(table, key);
        }
        byte[] row = rows.get(name(key));
        if (row == null) {
            row = backend.get(table, key);
            remember(key, row);
        }
        return row == null || row.length == 0 ? null : row;
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return backend.scan(table, from, to);
    }

    void write(List<Mutation> mutations) {
        backend.write(mutations);
        for (Mutation mutation : mutations) {
            if (isCached(mutation.table(), mutation.key())) {
                remember(mutation.key(), mutation.value());
            }
        }
    }

    private void remember(byte[] key, byte @Nullable [] row) {
        rows.put(name(key), row == null ? ABSENT : row);
        if (rows.size() > MAX_KEYS) {
            rows.pollFirstEntry();
        }
    }

    private static boolean isCached(Table table, byte[] key) {
        return table == Table.LATEST && key.length <= MAX_KEY_BYTES;
    }

    private static String name(byte[] key) {
        return new String(key, StandardCharsets.ISO_8859_1);
    }
}
