package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.Comparator;
import java.util.List;

/// The keys in a directory, without directories: `a/b` is another lock than `a`.
///
/// @param nodes the oldest first
/// @param index the store's, when they were read
record Children(List<Node> nodes, long index) {
    /// Reads the directory from a majority. A missing one is empty.
    static Children of(Key directory, RetryingClient client) throws CommandFailure, InterruptedException {
        RetryingClient.Result listing = client.read(directory);
        List<Node> nodes = listing.isRefusal(ErrorCode.KEY_NOT_FOUND)
                ? List.of()
                : listing.event().node().nodes();
        return new Children(
                nodes.stream()
                        .filter(node -> !node.dir())
                        .sorted(Comparator.comparing(Node::createdIndex, Long::compareUnsigned))
                        .toList(),
                listing.response().index());
    }
}
