package io.muster.keyspace.store;

import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import org.jspecify.annotations.Nullable;

/// The slot of one index in the history.
///
/// @param event the event of this index; null when the index belongs to a change without an event
public record HistorySlot(long index, @Nullable Event event) {
    /// The length of the stored text in characters. It is the same on every member and after a restart.
    public long length() {
        return event == null
                ? 0
                : event.node().key().path().length() + lengthOf(event.node()) + lengthOf(event.prevNode());
    }

    private static long lengthOf(@Nullable Node node) {
        String value = node == null ? null : node.value();
        return value == null ? 0 : value.length();
    }
}
