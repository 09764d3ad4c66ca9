package io.muster.api.console;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the remembered changes of a key or below it, latest first.
///
/// @param more the next page; null on the last one
record ChangeList(List<ChangeRow> rows, @Nullable KeyLink more) {
    private static final int LATEST_MAX = 25;
    private static final int ROWS_MAX = 200;
    private static final int CHARS_MAX = 100_000;

    /// @param query with `changes=all` for long pages, and `before=INDEX` for a later one
    static ChangeList of(List<Event> events, Key page, PageFields query) {
        boolean all = query.get("changes").equals("all");
        long before = query.index("before");
        List<ChangeRow> rows = new ArrayList<>();
        long chars = 0;
        for (Event event : events) {
            if (before != 0 && Long.compareUnsigned(event.index(), before) >= 0) {
                continue;
            }
            if (rows.size() == (all ? ROWS_MAX : LATEST_MAX) || chars > CHARS_MAX) {
                String address = KeyLink.address(page) + "?changes=all";
                return new ChangeList(
                        rows,
                        all || chars > CHARS_MAX
                                ? new KeyLink(
                                        "Older changes",
                                        address + "&before=" + rows.getLast().index() + "#changes")
                                : new KeyLink("All " + KeyRow.count(events.size(), "change"), address));
            }
            ChangeRow row = ChangeRow.of(event, page);
            chars += row.value().length()
                    + row.link().name().length()
                    + row.link().href().length();
            rows.add(row);
        }
        return new ChangeList(rows, null);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }
}
