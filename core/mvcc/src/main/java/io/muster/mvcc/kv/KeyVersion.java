package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// One version of a key, for a reader that accepts values only up to a size.
///
/// @param number counts from 1 since the key was created
/// @param lease 0 for none
/// @param value null if it is larger than the reader accepts
public record KeyVersion(
        long create,
        long mod,
        long number,
        long lease,
        int valueBytes,
        @Nullable ByteString value) {
    /// Null if the key does not exist.
    public static @Nullable KeyVersion newest(Keys keys, ByteString key, int maxValueBytes) {
        return of(keys, keys.newest(key), maxValueBytes);
    }

    static @Nullable KeyVersion of(Keys keys, @Nullable Version version, int maxValueBytes) {
        return version == null
                ? null
                : new KeyVersion(
                        version.create(),
                        version.mod(),
                        version.number(),
                        version.lease(),
                        version.valueBytes(),
                        version.valueBytes() > maxValueBytes ? null : keys.value(version));
    }
}
