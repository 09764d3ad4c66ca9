package io.muster.fleet.store;

import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import java.util.Optional;
import java.util.function.Consumer;

/// The keyspace that all machines share. All methods wait for the answer, and throw [KeyspaceUnavailable]
/// when there is none.
public interface SharedKeyspace {
    /// Makes a change. A refusal by its condition is an answer.
    Outcome submit(KeyCommand command);

    /// The node with all below it, as a majority knows it; empty when there is none.
    Optional<Node> read(Key key);

    /// Visits the children of a directory. An implementation with a small heap holds only one at a time.
    default void forEachChild(Key directory, Consumer<Node> visitor) {
        read(directory).ifPresent(node -> node.nodes().forEach(visitor));
    }
}
