package io.muster.mvcc;

import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Lets an entry whose changes do not fit the heap be written in parts. Each part is written together with a row of
/// `META` that holds what it replaced. The entry's last write deletes these rows; after a crash they are rolled back.
final class UndoLog {
    private static final byte[] PREFIX = "undo".getBytes(StandardCharsets.US_ASCII);

    /// A table is stored as its position in this list.
    private static final List<Table> TABLES =
            List.of(Table.META, Table.LATEST, Table.VERSIONS, Table.VALUES, Table.REVISIONS, Table.LEASES, Table.AUTH);

    /// Commands only add rows to these.
    private static final Set<Table> APPENDED = Set.of(Table.VERSIONS, Table.VALUES, Table.REVISIONS);

    private final RecentKeys tables;
    private int parts;

    UndoLog(RecentKeys tables) {
        this.tables = tables;
        try (Cursor rows = tables.scan(Table.META, key(0), key(Integer.MAX_VALUE))) {
            while (rows.next()) {
                parts++;
            }
        }
    }

    /// The number of parts that are written but not committed.
    int parts() {
        return parts;
    }

    /// Writes and clears changes whose base has the rows of the backend.
    void writePart(Overlay changes) {
        List<Mutation> write = changes.mutations();
        write.add(new Mutation(Table.META, key(parts), encode(changes.inverse(APPENDED))));
        changes.clear();
        tables.write(write);
        parts++;
    }

    /// Writes the last changes of an entry, and makes its parts final.
    void commit(List<Mutation> mutations) {
        List<Mutation> write = new ArrayList<>(mutations);
        for (int part = 0; part < parts; part++) {
            write.add(new Mutation(Table.META, key(part), null));
        }
        tables.write(write);
        parts = 0;
    }

    /// Undoes all parts but the first `kept`.
    void rollBack(int kept) {
        for (; parts > kept; parts--) {
            byte[] key = key(parts - 1);
            List<Mutation> write = decode(Objects.requireNonNull(tables.get(Table.META, key)));
            write.add(new Mutation(Table.META, key, null));
            tables.write(write);
        }
    }

    /// The tables as [#rollBack] would leave them, without a write.
    static TableReader rolledBack(TableReader tables) {
        List<byte[]> parts = new ArrayList<>();
        try (Cursor rows = tables.scan(Table.META, key(0), key(Integer.MAX_VALUE))) {
            while (rows.next()) {
                parts.add(rows.value());
            }
        }
        Overlay before = new Overlay(tables);
        parts.reversed().forEach(part -> decode(part).forEach(before::add));
        return parts.isEmpty() ? tables : before;
    }

    private static byte[] key(int part) {
        return ByteBuffer.allocate(PREFIX.length + Integer.BYTES)
                .put(PREFIX)
                .putInt(part)
                .array();
    }

    private static byte[] encode(List<Mutation> mutations) {
        int size = 0;
        for (Mutation mutation : mutations) {
            byte[] value = mutation.value();
            size += 1 + 2 * Integer.BYTES + mutation.key().length + (value == null ? 0 : value.length);
        }
        ByteBuffer row = ByteBuffer.allocate(size);
        for (Mutation mutation : mutations) {
            byte[] value = mutation.value();
            row.put((byte) TABLES.indexOf(mutation.table()));
            row.putInt(mutation.key().length).put(mutation.key());
            row.putInt(value == null ? -1 : value.length);
            if (value != null) {
                row.put(value);
            }
        }
        return row.array();
    }

    private static List<Mutation> decode(byte[] bytes) {
        List<Mutation> mutations = new ArrayList<>();
        for (ByteBuffer row = ByteBuffer.wrap(bytes); row.hasRemaining(); ) {
            Table table = TABLES.get(row.get());
            byte[] key = take(row, row.getInt());
            int length = row.getInt();
            mutations.add(new Mutation(table, key, length < 0 ? null : take(row, length)));
        }
        return mutations;
    }

    private static byte[] take(ByteBuffer row, int length) {
        byte[] bytes = new byte[length];
        row.get(bytes);
        return bytes;
    }
}
