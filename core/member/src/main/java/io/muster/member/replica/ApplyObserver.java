package io.muster.member.replica;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import io.muster.mvcc.api.LeaseEnds;
import java.time.Instant;
import java.util.List;

/// Hears what a member applies, except the entries that it had at its start. No method may block.
public interface ApplyObserver {
    ApplyObserver NONE = new ApplyObserver() {};

    /// Called before the member takes part in its cluster.
    ///
    /// @param lastIndex the end of its Raft log; 0 if the start itself has written to it
    /// @param firstBatch the number of the first batch that it will propose
    default void opened(long lastIndex, long firstBatch) {}

    /// A v2 key has expired with all below it. On the engine's thread, before [#applied].
    default void expired(Key key, Tree node, long index) {}

    /// The v2 store has applied a batch that the member `origin` has proposed. On the engine's thread.
    default void applied(long origin, long batch, Instant time, List<Command> commands) {}

    /// Asked for each entry of the v3 store, on its thread.
    default LeaseEnds leaseEnds() {
        return LeaseEnds.NONE;
    }

    /// The member has stopped, with its Raft log ending at this index.
    default void closed(long lastIndex) {}
}
