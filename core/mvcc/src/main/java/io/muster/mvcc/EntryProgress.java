package io.muster.mvcc;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.MeteredView;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import org.jspecify.annotations.Nullable;

/// Reports the progress of one entry by the rows that it reads. Whatever makes an entry long reads as it goes.
final class EntryProgress implements Backend.View {
    private static final int WORK_PER_STEP = 1024;

    private final TableReader tables;
    private final Runnable step;
    private int work;

    private EntryProgress(TableReader tables, Runnable step) {
        this.tables = tables;
        this.step = step;
    }

    static TableReader reporting(TableReader tables, Runnable step) {
        var progress = new EntryProgress(tables, step);
        return new MeteredView(progress, progress::add);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return tables.get(table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return tables.scan(table, from, to);
    }

    @Override
    public void close() {}

    private void add(int units) {
        for (work += units; work >= WORK_PER_STEP; work -= WORK_PER_STEP) {
            step.run();
        }
    }
}
