package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;

/// The keys that share one name below a prefix, as if slashes separated directories.
///
/// @param name the whole key, or what all keys of the group start with
public record KeyGroup(ByteString name, Kind kind) {
    /// The longest name of a key or prefix. Keys may be megabytes long, but reports and links must stay small.
    public static final int NAME_BYTES_MAX = 1024;

    /// What a group holds.
    public enum Kind {
        /// One key.
        KEY,
        /// The keys under a prefix that ends with a slash.
        PREFIX,
        /// Keys whose names exceed the limit. The group's name is one byte longer than the limit.
        TOO_LONG
    }

    // A leading slash makes no level, because most keys have one.
    static KeyGroup of(ByteString key, int prefixBytes) {
        for (int i = Math.max(1, prefixBytes); i < Math.min(key.size(), NAME_BYTES_MAX); i++) {
            if (key.byteAt(i) == '/') {
                return new KeyGroup(head(key, i + 1), Kind.PREFIX);
            }
        }
        return key.size() <= NAME_BYTES_MAX
                ? new KeyGroup(key, Kind.KEY)
                : new KeyGroup(head(key, NAME_BYTES_MAX + 1), Kind.TOO_LONG);
    }

    KeyRange range() {
        return kind == Kind.KEY ? KeyRange.single(name) : KeyRange.prefix(name);
    }

    boolean contains(ByteString key) {
        return kind == Kind.KEY ? key.equals(name) : key.startsWith(name);
    }

    // A substring would keep the whole key in memory.
    private static ByteString head(ByteString key, int bytes) {
        return ByteString.copyFrom(key.substring(0, bytes).toByteArray());
    }
}
