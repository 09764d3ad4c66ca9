package io.muster.api.console;

import io.muster.http.page.Excerpt;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.store.Survey;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A key in a list.
///
/// @param id the HTML element's
/// @param note how many keys a directory has; empty if the visitor may not list it
/// @param excerpt the beginning of a value
record KeyRow(
        String id,
        KeyLink link,
        boolean dir,
        String note,
        String excerpt,
        @Nullable Expiry expiry) {
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private static final int EXCERPT_MAX = 100;

    /// @param listed the directory whose list this is in; the name begins there
    static KeyRow of(Survey.Row row, Key listed, Visitor visitor) {
        Node node = row.node();
        Key key = node.key();
        String address = KeyLink.address(key);
        int start = listed.isRoot() ? 1 : listed.path().length() + 1;
        return new KeyRow(
                "key" + address.substring(KeyLink.PREFIX.length()),
                new KeyLink(KeyLink.shown(key.path().substring(start)), address),
                node.dir(),
                node.dir() && visitor.mayRead(key, false) ? count(row.size(), "key") : "",
                node.value() == null ? "" : excerpt(node.value()),
                Expiry.of(node));
    }

    static String count(long number, String what) {
        return String.format(Locale.ROOT, "%,d %s%s", number, what, number == 1 ? "" : "s");
    }

    /// The beginning of a value, on one line.
    static String excerpt(String value) {
        return Excerpt.of(value, EXCERPT_MAX).replaceAll("\\s+", " ").strip();
    }

    static String size(long bytes) {
        if (bytes < 1024) {
            return count(bytes, "byte");
        }
        int unit = Math.min(UNITS.size(), (63 - Long.numberOfLeadingZeros(bytes)) / 10);
        return String.format(Locale.ROOT, "%.1f %s", (double) bytes / (1L << (10 * unit)), UNITS.get(unit - 1));
    }
}
