package io.muster.mvcc.kv;

import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.backend.Cursor;
import java.util.function.Consumer;

/// A put or a deletion in the history, for copying it to another store. Its value is read only on request.
public final class KeptChange {
    private final Keys keys;
    private final Change change;

    private KeptChange(Keys keys, Change change) {
        this.keys = keys;
        this.change = change;
    }

    /// Visits what etcd keeps after a compaction: the versions that exist at its revision, the deletions of that
    /// revision, and all later changes.
    public static void forEach(Keys keys, Consumer<KeptChange> visitor) {
        long compacted = keys.totals().compactRevision();
        try (Cursor rows = keys.changes(0, 0, keys.totals().revision())) {
            while (rows.next()) {
                Change change = Change.read(rows);
                Version put = change.after();
                if (change.revision() > compacted
                        || (put == null
                                ? change.revision() == compacted && keys.at(change.key(), compacted) == null
                                : put.equals(keys.at(change.key(), compacted)))) {
                    visitor.accept(new KeptChange(keys, change));
                }
            }
        }
    }

    public long revision() {
        return change.revision();
    }

    /// The position among the changes of its revision.
    public int sub() {
        return change.sub();
    }

    public boolean isDeletion() {
        return change.after() == null;
    }

    /// The new version; for a deletion, only its key.
    public KeyValue load() {
        Version put = change.after();
        return put == null ? KeyValue.newBuilder().setKey(change.key()).build() : keys.load(put);
    }

    /// The serialized size of [#load], without reading the value.
    public int size() {
        Version put = change.after();
        return put == null ? load().getSerializedSize() : put.encodedBytes(true);
    }
}
