package io.muster.backup.deletion;

import io.muster.backup.restore.RestorePoint;
import java.time.Instant;

/// One deletion under a prefix, or a run of deletions of single keys.
///
/// @param api 2 or 3
/// @param position the v3 revision or the v2 index of the first
/// @param keys their number, without v2's directories
/// @param firstKey a lone surrogate stands for a byte that is not UTF-8
/// @param before the last state that has all these keys
public record Deletion(
        Instant time, int api, long position, long keys, Cause cause, String firstKey, RestorePoint before) {
    public enum Cause {
        REQUEST,
        /// A client has revoked the keys' lease.
        REVOKE,
        /// A lease or a TTL has run out.
        EXPIRY
    }

    Deletion withKeys(long count) {
        return new Deletion(time, api, position, count, cause, firstKey, before);
    }
}
