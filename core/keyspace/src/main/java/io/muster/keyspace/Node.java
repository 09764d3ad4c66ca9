package io.muster.keyspace;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node as a response shows it: a file, a directory, or the rest of a removed one.
///
/// @param value the value of a file, possibly empty; null for a directory and for the `node` of a removal
/// @param dir whether the node is (or was) a directory
/// @param expiration the time of its expiration in UTC; null when permanent
/// @param ttlSeconds the remaining time at this moment, rounded up to whole seconds; 0 is not shown, and a
///     late expiration shows a negative number
/// @param nodes the children in the response; empty when there are none or none were requested
/// @param modifiedIndex the store index of the last write; 0 for the root, not shown
/// @param createdIndex the store index of the write that created it; 0 for the root, not shown
public record Node(
        Key key,
        @Nullable String value,
        boolean dir,
        @Nullable Instant expiration,
        long ttlSeconds,
        List<Node> nodes,
        long modifiedIndex,
        long createdIndex) {
    public Node {
        nodes = nodes instanceof Children ? nodes : List.copyOf(nodes);
    }
}
