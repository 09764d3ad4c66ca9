package io.muster.mvcc.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Changes that are not written yet, on top of a reader. Reads see them. For one thread.
public final class Overlay implements TableReader {
    private static final int ROW_OVERHEAD = 136;
    private static final byte[] UNKNOWN = new byte[0];

    private final TableReader base;
    private final Map<Table, NavigableMap<byte[], Row>> pending = new EnumMap<>(Table.class);
    private long bytes;

    private static final class Row {
        Mutation change;

        /// The base's value, or `UNKNOWN`.
        final byte @Nullable [] replaced;

        Row(Mutation change, byte @Nullable [] replaced) {
            this.change = change;
            this.replaced = replaced;
        }
    }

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
        replace(mutation, UNKNOWN);
    }

    /// Like [#add], for a caller that knows the row. That saves [#growth] and [#inverse] a lookup.
    ///
    /// @param current what [#get] would return
    public void replace(Mutation mutation, byte @Nullable [] current) {
        Row earlier = rows(mutation.table()).putIfAbsent(mutation.key(), new Row(mutation, current));
        if (earlier != null) {
            earlier.change = mutation;
        }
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
        for (NavigableMap<byte[], Row> rows : pending.values()) {
            for (Row row : rows.values()) {
                all.add(row.change);
            }
        }
        return all;
    }

    /// The mutations that would undo the changes once they are written.
    ///
    /// @param appended the tables whose changed rows are all new
    public List<Mutation> inverse(Set<Table> appended) {
        List<Mutation> all = new ArrayList<>();
        pending.forEach((table, rows) -> {
            boolean isNew = appended.contains(table);
            rows.forEach((key, row) -> all.add(new Mutation(table, key, isNew ? null : replaced(row))));
        });
        return all;
    }

    /// By how many bytes of keys and values the changes grow a table.
    public long growth(Table table) {
        long growth = 0;
        for (Row row : rows(table).values()) {
            growth += size(row.change.key(), row.change.value()) - size(row.change.key(), replaced(row));
        }
        return growth;
    }

    /// Moves the changes to the overlay that is the base. No cursor may be open.
    public void moveTo(Overlay lower) {
        if (lower.bytes == 0) {
            // An entry's first command, which is often its only one.
            lower.pending.putAll(pending);
            lower.bytes = bytes;
            pending.clear();
        } else {
            pending.values().forEach(rows -> rows.values().forEach(row -> lower.replace(row.change, row.replaced)));
        }
        clear();
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        NavigableMap<byte[], Row> rows = pending.get(table);
        Row row = rows == null ? null : rows.get(key);
        return row == null ? base.get(table, key) : row.change.value();
    }

    /// Rows before the cursor's position, and its current row, may be changed while it is open.
    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return new Merged(base.scan(table, from, to), rows(table), from, to);
    }

    private byte @Nullable [] replaced(Row row) {
        return row.replaced == UNKNOWN ? base.get(row.change.table(), row.change.key()) : row.replaced;
    }

    private static long size(byte[] key, byte @Nullable [] value) {
        return value == null ? 0 : (long) key.length + value.length;
    }

    private NavigableMap<byte[], Row> rows(Table table) {
        return pending.computeIfAbsent(table, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    private static final class Merged implements Cursor {
        private final Cursor stored;
        private final NavigableMap<byte[], Row> changes;
        private final byte @Nullable [] to;
        private byte[] key;
        private boolean inclusive = true;
        private boolean advance = true;
        private byte @Nullable [] storedKey;
        private byte @Nullable [] changedValue;

        Merged(Cursor stored, NavigableMap<byte[], Row> changes, byte[] from, byte @Nullable [] to) {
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
            // A delete scans ahead of its own changes, so most steps need no search.
            if (changes.isEmpty() || Arrays.compareUnsigned(changes.lastKey(), key) < 0) {
                return null;
            }
            var entry = inclusive ? changes.ceilingEntry(key) : changes.higherEntry(key);
            return entry == null || (to != null && Arrays.compareUnsigned(entry.getKey(), to) >= 0)
                    ? null
                    : entry.getValue().change;
        }
    }
}
