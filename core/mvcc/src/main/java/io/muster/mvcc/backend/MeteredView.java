package io.muster.mvcc.backend;

import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Reports the work of each read, in units of one row of a scan, so that a long query can be held back.
///
/// @param work may block, or throw to abandon the query
public record MeteredView(Backend.View view, IntConsumer work) implements Backend.View {
    private static final int SEEK_WORK = 4;
    private static final int BYTES_PER_UNIT = 1024;

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] row = view.get(table, key);
        work.accept(SEEK_WORK + (row == null ? 0 : row.length / BYTES_PER_UNIT));
        return row;
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        Cursor rows = view.scan(table, from, to);
        return new Cursor() {
            // Reported by `next`, where the caller already holds the cursor and closes it after an exception.
            private int due = SEEK_WORK;

            @Override
            public boolean next() {
                work.accept(due);
                due = 1;
                return rows.next();
            }

            @Override
            public void seek(byte[] key) {
                due += SEEK_WORK;
                rows.seek(key);
            }

            @Override
            public byte[] key() {
                byte[] key = rows.key();
                due += key.length / BYTES_PER_UNIT;
                return key;
            }

            @Override
            public byte[] value() {
                byte[] value = rows.value();
                due += value.length / BYTES_PER_UNIT;
                return value;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    @Override
    public void close() {
        view.close();
    }
}
