package io.muster.mvcc.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Changes that are not written yet, on top of a reader. Reads see them. For one thread.
public final class Overlay implements TableReader {
    private static final int ROW_OVERHEAD = 112;

    private final TableReader base;
    private final Map<Table, NavigableMap<byte[], Mutation>> pending = new EnumMap<>(Table.class);
    private long bytes;

    public Overlay(TableReader base) {
        this.base = base;
    }

    public void put(Table table, byte[] key, byte[] value) {
        add(new Mutation(table, key, value));
    }

    public void delete(Table table, byte[] key) {
        add(new Mutation(table, key, null));
    }

    public void add(Mutation mutation) {
        rows(mutation.table()).put(mutation.key(), mutation);
        byte[] value = mutation.value();
        bytes += (long) ROW_OVERHEAD + mutation.key().length + (value == null ? 0 : value.length);
    }

    /// An upper estimate of the heap that the changes take.
    public long bytes() {
        return bytes;
    }

    /// Forgets all changes. No cursor may be open.
    public void clear() {
        pending.values().forEach(Map::clear);
        bytes = 0;
    }

    /// The last change of each row.
    public List<Mutation> mutations() {
        List<Mutation> all = new ArrayList<>();
        pending.values().forEach(rows -> all.addAll(rows.values()));
        return all;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        Mutation change = rows(table).get(key);
        return change == null ? base.get(table, key) : change.value();
    }

    /// Rows before the cursor's position, and its current row, may be changed while it is open.
    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return new Merged(base.scan(table, from, to), rows(table), from, to);
    }

    private NavigableMap<byte[], Mutation> rows(Table table) {
        return pending.computeIfAbsent(table, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    private static final class Merged implements Cursor {
        private final Cursor stored;
        private final NavigableMap<byte[], Mutation> changes;
        private final byte @Nullable [] to;
        private byte[] key;
        private boolean inclusive = true;
        private boolean advance = true;
        private byte @Nullable [] storedKey;
        private byte @Nullable [] changedValue;

        Merged(Cursor stored, NavigableMap<byte[], Mutation> changes, byte[] from, byte @Nullable [] to) {
            this.stored = stored;
            this.changes = changes;
            this.key = from;
            this.to = to;
        }

        @Override
        public boolean next() {
            while (true) {
                if (advance) {
                    storedKey = stored.next() ? stored.key() : null;
                }
                Mutation change = nextChange();
                inclusive = false;
                if (storedKey != null && (change == null || Arrays.compareUnsigned(storedKey, change.key()) < 0)) {
                    key = storedKey;
                    changedValue = null;
                    advance = true;
                    return true;
                }
                advance = change != null && Arrays.equals(storedKey, change.key());
                if (change == null) {
                    return false;
                }
                key = change.key();
                changedValue = change.value();
                if (changedValue != null) {
                    return true;
                }
            }
        }

        @Override
        public void seek(byte[] target) {
            // The stored cursor may already be at or after the target.
            boolean hasMore = advance || storedKey != null;
            if (hasMore && (storedKey == null || Arrays.compareUnsigned(storedKey, target) < 0)) {
                stored.seek(target);
                advance = true;
            }
            key = target;
            inclusive = true;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return changedValue == null ? stored.value() : changedValue;
        }

        @Override
        public void close() {
            stored.close();
        }

        private @Nullable Mutation nextChange() {
            var entry = inclusive ? changes.ceilingEntry(key) : changes.higherEntry(key);
            return entry == null || (to != null && Arrays.compareUnsigned(entry.getKey(), to) >= 0)
                    ? null
                    : entry.getValue();
        }
    }
}
