package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.backend.Overlay;
import org.jspecify.annotations.Nullable;

/// Writes the history of another store with its revisions. Changes must come in order. Compacted ones may be missing.
public final class HistoryLoader {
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

    /// The totals after the last change, at `leastRevision` or later.
    public Totals totals(long leastRevision) {
        long revision = Math.max(totals.revision(), Math.max(leastRevision, compactRevision));
        return totals.continuedAt(revision).compacted(compactRevision, compactedBytes);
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
