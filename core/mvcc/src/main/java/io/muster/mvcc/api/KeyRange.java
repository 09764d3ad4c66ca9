package io.muster.mvcc.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The keys from `start` up to, but without, `end`, compared as unsigned bytes.
///
/// @param end null for all keys from `start` on
public record KeyRange(ByteString start, @Nullable ByteString end) {
    public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /// The range of a request's `key` and `range_end`.
    public static KeyRange of(ByteString key, ByteString rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return single(key);
        }
        return new KeyRange(key, rangeEnd.equals(ZERO) ? null : rangeEnd);
    }

    public static KeyRange single(ByteString key) {
        return new KeyRange(key, key.concat(ZERO));
    }

    /// The keys that start with these bytes. No key is empty, so the empty prefix starts at a zero byte.
    public static KeyRange prefix(ByteString prefix) {
        for (int i = prefix.size() - 1; i >= 0; i--) {
            if (prefix.byteAt(i) != (byte) 0xff) {
                byte[] end = prefix.substring(0, i + 1).toByteArray();
                end[i]++;
                return new KeyRange(prefix, ByteString.copyFrom(end));
            }
        }
        return new KeyRange(prefix.isEmpty() ? ZERO : prefix, null);
    }

    /// A copy to keep. A request's key may share the array of the whole request, and so keep that in memory.
    public static ByteString detached(ByteString key) {
        return UnsafeByteOperations.unsafeWrap(key.toByteArray());
    }

    /// Whether exactly one key is in this range.
    public boolean isSingle() {
        return end != null && end.size() == start.size() + 1 && end.byteAt(start.size()) == 0 && end.startsWith(start);
    }

    public boolean isEmpty() {
        return end != null && ORDER.compare(start, end) >= 0;
    }

    public boolean contains(ByteString key) {
        return ORDER.compare(start, key) <= 0 && (end == null || ORDER.compare(key, end) < 0);
    }
}
