package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import org.jspecify.annotations.Nullable;

/// Writes the history of another store with its revisions. Changes must come in order. Compacted ones may be missing.
public final class HistoryLoader {
    private static final int BATCH_BYTES = 1 << 20;

    private final Overlay tables;
    private final long compactRevision;
    private Totals totals = Totals.EMPTY;
    private long compactedBytes;

    /// @param compactRevision -1 if the store was never compacted
    public HistoryLoader(Overlay tables, long compactRevision) {
        this.tables = tables;
        this.compactRevision = compactRevision;
    }

    public void put(int sub, KeyValue kv) {
        var version = new Version(
                kv.getKey(),
                kv.getCreateRevision(),
                kv.getModRevision(),
                sub,
                kv.getVersion(),
                kv.getLease(),
                kv.getValue().size());
        add(version.mod(), sub, kv.getKey(), version, kv.getValue().toByteArray());
    }

    public void delete(long revision, int sub, ByteString key) {
        add(revision, sub, key, null, new byte[0]);
    }

    /// The row key in `VALUES` for the put at a position.
    public static byte[] valueKey(long revision, int sub) {
        return RowKeys.change(revision, sub);
    }

    /// The totals after the last change, at `leastRevision` or later.
    public Totals totals(long leastRevision) {
        long revision = Math.max(totals.revision(), Math.max(leastRevision, compactRevision));
        return totals.continuedAt(revision).compacted(compactRevision, compactedBytes);
    }

    /// Adds the size of the compacted history, which a loaded store has not counted, to the position of every change.
    public static void shift(Backend backend, long bytes) {
        Overlay batch = new Overlay(backend);
        try (Backend.View view = backend.view();
                Cursor rows = view.scan(Table.REVISIONS, new byte[0], null)) {
            while (bytes != 0 && rows.next()) {
                Change old = Change.read(rows);
                batch.put(
                        Table.REVISIONS,
                        rows.key(),
                        new Change(
                                        old.revision(),
                                        old.sub(),
                                        old.key(),
                                        old.before(),
                                        old.after(),
                                        old.historyBytes() + bytes)
                                .row());
                if (batch.bytes() > BATCH_BYTES) {
                    backend.write(batch.mutations());
                    batch.clear();
                }
            }
        }
        backend.write(batch.mutations());
    }

    private void add(long revision, int sub, ByteString key, @Nullable Version after, byte[] value) {
        Version before = new Keys(tables, totals).newest(key);
        var change = new Change(revision, sub, key, before, after, totals.historyBytes());
        totals = KeyWriter.write(tables, totals, change, value);
        if (revision <= compactRevision) {
            compactedBytes = totals.historyBytes();
        }
    }
}
