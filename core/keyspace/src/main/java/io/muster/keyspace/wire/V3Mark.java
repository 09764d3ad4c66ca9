package io.muster.keyspace.wire;

/// What the log up to some entry means for the v3 store. Equal on all members.
///
/// @param index the last entry for that store; 0 while it is not in use
/// @param clockMillis how far the store's clock is ahead of the log's. It does not follow when the log's clock is
///     set, so that leases keep their remaining time.
public record V3Mark(long index, long clockMillis) {
    public static final V3Mark NONE = new V3Mark(0, 0);

    public boolean isInUse() {
        return index > 0;
    }
}
