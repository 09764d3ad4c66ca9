package io.muster.keyspace.store;

import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.LockKeys;
import io.muster.keyspace.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The slot of one index in the history.
///
/// @param event the event of this index; null when the index belongs to a change without an event
public record HistorySlot(long index, @Nullable Event event) {
    /// Marks a history that has lost all the slots that showed a [use][#showsUse] of the keyspace.
    ///
    /// It is the first slot of an image, and no watch gets it. Its event is a read, which no change produces.
    /// Releases before 0.4.0 load it as an ordinary event, so they also know that the keyspace was used.
    static HistorySlot usageMark(long index) {
        Node root = new Node(Key.ROOT, null, true, null, 0, List.of(), index, index);
        return new HistorySlot(index, new Event(Action.GET, root, null, index));
    }

    /// What remains of a history when the store skips to `index`: a [#usageMark] if it showed a use.
    static List<HistorySlot> cleared(List<HistorySlot> history, long index) {
        return history.stream().anyMatch(HistorySlot::showsUse) ? List.of(usageMark(index)) : List.of();
    }

    /// Whether the slot proves that v2 clients have used the keyspace. A [companion][LockKeys] belongs to a v3 client,
    /// which also removes its directories. If a v2 client had put anything there, an earlier slot has shown that.
    boolean showsUse() {
        if (event == null) {
            return false;
        }
        Key key = event.node().key();
        boolean removesDirectory =
                event.action() == Action.DELETE && event.node().dir();
        return !(removesDirectory ? LockKeys.isInDirectories(key) : LockKeys.isCompanion(key));
    }

    boolean isUsageMark() {
        return event != null && event.action() == Action.GET;
    }

    /// The length of the stored text in characters. It is the same on every member and after a restart.
    public long length() {
        return event == null
                ? 0
                : event.node().key().path().length() + lengthOf(event.node()) + lengthOf(event.prevNode());
    }

    /// Its [Footprint].
    long heapBytes() {
        return event == null
                ? 0
                : Footprint.OBJECT_BYTES
                        + Footprint.of(event.node().key().path())
                        + bytesOf(event.node())
                        + bytesOf(event.prevNode());
    }

    private static long bytesOf(@Nullable Node node) {
        String value = node == null ? null : node.value();
        return value == null ? 0 : Footprint.of(value);
    }

    private static long lengthOf(@Nullable Node node) {
        String value = node == null ? null : node.value();
        return value == null ? 0 : value.length();
    }
}
