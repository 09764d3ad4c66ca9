package io.muster.keyspace;

/// A request for the present state of a node.
///
/// @param recursive whether to return the whole subtree instead of the direct children
/// @param sorted whether to order children by key; otherwise their order is unspecified
public record Read(Key key, boolean recursive, boolean sorted, Consistency consistency) {
    /// The read behind [Keyspace#barrier]. A member does not count it in its statistics.
    public static final Read BARRIER = new Read(Key.of("/_muster/barrier"), false, false, Consistency.LINEARIZABLE);

    /// The consistency of a read.
    public enum Consistency {
        /// Reads this member's tree without asking other members. The result may lag behind the leader.
        LOCAL,
        /// Reflects every write acknowledged before the read began (`quorum=true`). This costs a round trip
        /// to a majority, and fails with [ErrorCode#RAFT_INTERNAL] when there is none.
        LINEARIZABLE
    }
}
