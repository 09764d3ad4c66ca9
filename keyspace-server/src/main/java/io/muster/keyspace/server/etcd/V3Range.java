package io.muster.keyspace.server.etcd;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// A range of v3 keys.
///
/// @param end the first key after it; null when there is none
record V3Range(ByteString start, @Nullable ByteString end) {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /// A range as requests name it: an empty end means one key, and a zero byte all keys from there on.
    static V3Range of(ByteString key, ByteString rangeEnd) {
        return new V3Range(key, rangeEnd.isEmpty() ? key.concat(ZERO) : rangeEnd.equals(ZERO) ? null : rangeEnd);
    }

    /// A view of the entries in this range.
    <V> Map<ByteString, V> within(NavigableMap<ByteString, V> keys) {
        return end == null ? keys.tailMap(start) : keys.subMap(start, ORDER.compare(start, end) < 0 ? end : start);
    }

    boolean contains(ByteString key) {
        return ORDER.compare(start, key) <= 0 && (end == null || ORDER.compare(key, end) < 0);
    }
}
