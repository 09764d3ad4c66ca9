package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.backend.Cursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A put or a deletion of one key: a row of `REVISIONS`.
///
/// @param before null if the key did not exist
/// @param after null for a deletion
/// @param historyBytes [Totals#historyBytes] before this change
record Change(
        long revision,
        int sub,
        ByteString key,
        @Nullable Version before,
        @Nullable Version after,
        long historyBytes) {
    private static final int HAS_BEFORE = 1;
    private static final int HAS_AFTER = 2;

    static Change read(Cursor cursor) {
        return read(ByteBuffer.wrap(cursor.key()), ByteBuffer.wrap(cursor.value()));
    }

    static Change read(ByteBuffer position, ByteBuffer row) {
        long historyBytes = row.getLong();
        int flags = row.get();
        ByteString key = ByteString.copyFrom(row, row.getInt());
        Version before = (flags & HAS_BEFORE) == 0 ? null : Version.read(key, row);
        Version after = (flags & HAS_AFTER) == 0 ? null : Version.read(key, row);
        return new Change(position.getLong(), position.getInt(), key, before, after, historyBytes);
    }

    byte[] row() {
        int flags = (before == null ? 0 : HAS_BEFORE) | (after == null ? 0 : HAS_AFTER);
        ByteBuffer row = ByteBuffer.allocate(
                Long.BYTES + 1 + Integer.BYTES + key.size() + Integer.bitCount(flags) * Version.BYTES);
        key.copyTo(row.putLong(historyBytes).put((byte) flags).putInt(key.size()));
        if (before != null) {
            before.putRow(row);
        }
        if (after != null) {
            after.putRow(row);
        }
        return row.array();
    }

    /// By how much it changes the number of keys.
    int addedKeys() {
        return (after == null ? 0 : 1) - (before == null ? 0 : 1);
    }

    /// About the heap that its event takes, with `prev_kv`.
    long eventBytes() {
        return (after == null ? Version.heapBytes(key) : after.heapBytes(true))
                + (before != null ? before.heapBytes(true) : 0);
    }
}
