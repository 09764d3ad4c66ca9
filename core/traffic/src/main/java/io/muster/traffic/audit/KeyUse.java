package io.muster.traffic.audit;

import org.jspecify.annotations.Nullable;

/// What a request does to a key or a range.
///
/// @param recursive whether it also concerns everything below a v2 key
/// @param inexact whether the interval may have more keys than the request named
/// @param deleted the number of deleted keys, if known
/// @param lease the lease of a put in hexadecimal, or [#SAME_LEASE]; empty for none
/// @param ttl the seconds after which a v2 key expires; null for never
public record KeyUse(
        String action,
        KeyInterval keys,
        boolean recursive,
        boolean inexact,
        @Nullable Long deleted,
        String lease,
        @Nullable Long ttl) {
    public static final String PUT = "put";
    public static final String DELETE = "delete";
    public static final String READ = "read";

    /// The lease of a put that keeps the key's lease.
    public static final String SAME_LEASE = "unchanged";

    public KeyUse(String action, KeyInterval keys) {
        this(action, keys, false, false, null, "", null);
    }

    public KeyUse withRecursive(boolean below) {
        return new KeyUse(action, keys, below, inexact, deleted, lease, ttl);
    }

    public KeyUse withDeleted(long count) {
        return new KeyUse(action, keys, recursive, inexact, count, lease, ttl);
    }

    public KeyUse withLease(String id) {
        return new KeyUse(action, keys, recursive, inexact, deleted, id, ttl);
    }

    public KeyUse withTtl(long seconds) {
        return new KeyUse(action, keys, recursive, inexact, deleted, lease, seconds);
    }

    /// The same use of some of these keys.
    public KeyUse within(KeyInterval wider) {
        return new KeyUse(action, wider, false, true, deleted, lease, ttl);
    }

    boolean concerns(KeyInterval wanted) {
        return keys.overlaps(wanted) || (recursive && below().overlaps(wanted));
    }

    /// The keys in the v2 directory of this name.
    KeyInterval below() {
        String directory = keys.start().equals("/") ? "" : keys.start();
        return new KeyInterval(directory + "/", directory + "0");
    }
}
