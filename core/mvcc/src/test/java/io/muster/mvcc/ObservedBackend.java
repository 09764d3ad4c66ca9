package io.muster.mvcc;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts the operations on a backend and on its views.
final class ObservedBackend implements Backend {
    final MemoryBackend memory = new MemoryBackend();
    Consumer<List<Mutation>> afterWrite = _ -> {};
    int gets;
    int valueGets;
    int scans;
    int steps;
    int writes;

    void reset() {
        gets = 0;
        valueGets = 0;
        scans = 0;
        steps = 0;
        writes = 0;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return get(memory, table, key);
    }

    private byte @Nullable [] get(TableReader reader, Table table, byte[] key) {
        gets++;
        valueGets += table == Table.VALUES ? 1 : 0;
        return reader.get(table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return counted(memory.scan(table, from, to));
    }

    @Override
    public View view() {
        View view = memory.view();
        return new View() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
                return ObservedBackend.this.get(view, table, key);
            }

            @Override
            public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
                return counted(view.scan(table, from, to));
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    @Override
    public void write(List<Mutation> mutations) {
        memory.write(mutations);
        writes++;
        afterWrite.accept(mutations);
    }

    @Override
    public void flush() {
        memory.flush();
    }

    @Override
    public void reclaimSpace() {
        memory.reclaimSpace();
    }

    @Override
    public long diskBytes() {
        return memory.diskBytes();
    }

    @Override
    public void close() {
        memory.close();
    }

    private Cursor counted(Cursor cursor) {
        scans++;
        return new Cursor() {
            @Override
            public boolean next() {
                steps++;
                return cursor.next();
            }

            @Override
            public void seek(byte[] key) {
                cursor.seek(key);
            }

            @Override
            public byte[] key() {
                return cursor.key();
            }

            @Override
            public byte[] value() {
                return cursor.value();
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }
}
