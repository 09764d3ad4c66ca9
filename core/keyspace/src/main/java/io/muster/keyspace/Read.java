package io.muster.keyspace;

import java.util.List;

/// A request for the present state of a node.
///
/// @param recursive whether to return the whole subtree instead of the direct children
/// @param sorted whether to order children by key; otherwise their order is unspecified
/// @param omitted the nodes below the key that the client may not see
public record Read(Key key, boolean recursive, boolean sorted, Consistency consistency, List<Key> omitted) {
    /// The read behind [Keyspace#barrier]. A member does not count it in its statistics.
    public static final Read BARRIER = new Read(Key.of("/_muster/barrier"), false, false, Consistency.LINEARIZABLE);

    public Read(Key key, boolean recursive, boolean sorted, Consistency consistency) {
        this(key, recursive, sorted, consistency, List.of());
    }

    public Read without(List<Key> nodes) {
        return new Read(key, recursive, sorted, consistency, nodes);
    }

    /// The consistency of a read.
    public enum Consistency {
        /// Reads this member's tree without asking other members. The result may lag behind the leader.
        LOCAL,
        /// Reflects every write acknowledged before the read began (`quorum=true`). This costs a round trip
        /// to a majority, and fails with [ErrorCode#RAFT_INTERNAL] when there is none.
        LINEARIZABLE
    }
}
