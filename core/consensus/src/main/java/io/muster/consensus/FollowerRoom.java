package io.muster.consensus;

/// What a follower has memory for, as far as its leader knows.
public enum FollowerRoom {
    AMPLE,

    /// It is short of memory, but takes entries or a snapshot of the present state. An older one may be too large.
    ENTRIES_OR_SNAPSHOT,

    /// It takes entries, but the leader's state is too large for it.
    ENTRIES,

    /// It takes no more entries, but the leader's state has become small enough to replace its own.
    SNAPSHOT,

    NONE;

    public static FollowerRoom limitedTo(boolean entries, boolean snapshot) {
        if (entries) {
            return snapshot ? ENTRIES_OR_SNAPSHOT : ENTRIES;
        }
        return snapshot ? SNAPSHOT : NONE;
    }

    boolean takesEntries() {
        return this != SNAPSHOT && this != NONE;
    }

    boolean takesSnapshot() {
        return this != ENTRIES && this != NONE;
    }
}
