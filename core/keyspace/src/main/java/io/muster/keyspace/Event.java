package io.muster.keyspace;

import org.jspecify.annotations.Nullable;

/// A change of the tree, or the result of a read (action [Action#GET]).
///
/// @param prevNode the node before the change; null when there was none
/// @param index the store index at the time of the event
public record Event(Action action, Node node, @Nullable Node prevNode, long index) implements Outcome {
    /// Whether the node is new. HTTP then responds with status 201.
    public boolean created() {
        return action == Action.CREATE || (action == Action.SET && prevNode == null);
    }
}
