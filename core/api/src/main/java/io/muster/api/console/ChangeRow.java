package io.muster.api.console;

import io.muster.http.page.Excerpt;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;

/// A remembered change of a key.
///
/// @param what what happened
/// @param elsewhere whether another key than that of the page changed
/// @param value the value after it; of a key that is gone, the last one
/// @param isLong whether the value needs more than a line
record ChangeRow(String index, String what, KeyLink link, boolean elsewhere, String value, boolean isLong) {
    private static final int VALUE_MAX = 10_000;

    /// @param page the key whose page this is on
    static ChangeRow of(Event event, Key page) {
        Key key = event.node().key();
        Node held = event.node().value() == null && event.prevNode() != null ? event.prevNode() : event.node();
        String value = held.value() == null ? "" : Excerpt.of(held.value(), VALUE_MAX);
        return new ChangeRow(
                Long.toUnsignedString(event.index()),
                word(event),
                new KeyLink(KeyLink.shown(key.path()), KeyLink.address(key)),
                !key.equals(page),
                value,
                !KeyRow.excerpt(value).equals(value));
    }

    String excerpt() {
        return KeyRow.excerpt(value);
    }

    private static String word(Event event) {
        return switch (event.action()) {
            case GET -> "read";
            case CREATE -> "created";
            case SET -> event.prevNode() == null ? "created" : "set";
            case UPDATE, COMPARE_AND_SWAP -> "changed";
            case DELETE, COMPARE_AND_DELETE -> "deleted";
            case EXPIRE -> "expired";
        };
    }
}
