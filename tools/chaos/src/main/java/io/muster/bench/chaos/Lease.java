package io.muster.bench.chaos;

import java.time.Duration;

/// An acknowledged time to live of a key or directory. Times are those of [System#nanoTime].
///
/// @param index the index of the event, which identifies it until the next change
record Lease(String key, long index, Duration ttl, long invoked, long returned) {
    /// The earliest time of its expiry.
    long earliest() {
        return invoked + ttl.toNanos();
    }

    /// The latest time of its expiry.
    long latest() {
        return returned + ttl.toNanos();
    }
}
