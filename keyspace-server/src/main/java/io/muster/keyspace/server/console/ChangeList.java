package io.muster.keyspace.server.console;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The remembered changes of a key or below it, latest first.
///
/// @param all where to see those that are left out; null when none are
record ChangeList(List<ChangeRow> rows, @Nullable KeyLink all) {
    private static final int SHOWN = 25;

    /// @param whole whether to leave none out
    static ChangeList of(List<Event> events, Key page, boolean whole) {
        boolean isCut = !whole && events.size() > SHOWN;
        return new ChangeList(
                events.stream()
                        .limit(isCut ? SHOWN : events.size())
                        .map(event -> ChangeRow.of(event, page))
                        .toList(),
                isCut
                        ? new KeyLink(
                                "All " + KeyRow.count(events.size(), "change"), KeyLink.address(page) + "?changes=all")
                        : null);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }
}
