package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the groups under a prefix. It reads one row per group, however many keys the group has.
///
/// @param next where the next page starts; null on the last page
public record KeyListing(List<Entry> entries, @Nullable ByteString next) {
    private static final int ENTRIES_MAX = 200;
    private static final int KEY_BYTES_MAX = 128 << 10;
    private static final int VALUE_BYTES_MAX = 16 << 10;

    /// A group.
    ///
    /// @param version null unless the group is one key
    public record Entry(KeyGroup group, @Nullable KeyVersion version) {}

    /// Reads the first page of a range whose keys all start with the same `prefixBytes` bytes.
    public static KeyListing read(Keys keys, KeyRange range, int prefixBytes) {
        List<Entry> entries = new ArrayList<>();
        if (range.isEmpty()) {
            return new KeyListing(entries, null);
        }
        ByteString end = range.end();
        try (Cursor rows =
                keys.tables().scan(Table.LATEST, range.start().toByteArray(), end == null ? null : end.toByteArray())) {
            KeyCursor cursor = new KeyCursor.Newest(rows);
            long keyBytes = 0;
            while (cursor.next()) {
                Version version = cursor.version();
                KeyGroup group = KeyGroup.of(version.key(), prefixBytes);
                if (entries.size() == ENTRIES_MAX || keyBytes > KEY_BYTES_MAX) {
                    return new KeyListing(entries, group.name());
                }
                keyBytes += version.key().size();
                if (group.kind() == KeyGroup.Kind.KEY) {
                    entries.add(new Entry(group, KeyVersion.of(keys, version, VALUE_BYTES_MAX)));
                    continue;
                }
                entries.add(new Entry(group, null));
                ByteString after = group.range().end();
                if (after == null || !range.contains(after)) {
                    break;
                }
                rows.seek(after.toByteArray());
            }
        }
        return new KeyListing(entries, null);
    }
}
