package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one revision did to one key.
///
/// @param before null if the key did not exist, or if that version is compacted
/// @param after null for a deletion
/// @param beforeCompacted whether the key had a previous version that is compacted
public record KeyChange(
        long revision,
        @Nullable KeyVersion before,
        @Nullable KeyVersion after,
        boolean beforeCompacted) {
    /// The changes up to a revision, newest first. Each takes a few seeks, however long the history is.
    public static List<KeyChange> read(Keys keys, ByteString key, long upTo, int limit, int maxValueBytes) {
        long compacted = keys.totals().compactRevision();
        List<KeyChange> changes = new ArrayList<>();
        long last = Math.min(upTo, keys.totals().revision());
        while (changes.size() < limit && last >= Math.max(1, compacted)) {
            Version after = keys.at(key, last);
            long revision = after == null ? lastDeletion(keys, key, last) : after.mod();
            if (revision == 0) {
                break;
            }
            boolean oldest = revision <= compacted;
            changes.add(new KeyChange(
                    revision,
                    oldest ? null : KeyVersion.of(keys, keys.at(key, revision - 1), maxValueBytes),
                    KeyVersion.of(keys, after, maxValueBytes),
                    oldest && after != null && after.number() > 1));
            last = revision - 1;
        }
        return changes;
    }

    // A binary search, because cursors only ascend. 0 if no version has ended since the compaction.
    private static long lastDeletion(Keys keys, ByteString key, long upTo) {
        long found = 0;
        long low = Math.max(0, keys.totals().compactRevision()) + 1;
        long high = upTo;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            try (Cursor rows = keys.tables()
                    .scan(Table.VERSIONS, RowKeys.version(key, middle, 0), RowKeys.version(key, high + 1, 0))) {
                if (rows.next()) {
                    found = RowKeys.endOf(rows.key());
                    low = found + 1;
                } else {
                    high = middle - 1;
                }
            }
        }
        return found;
    }
}
