package io.muster.api.console;

import io.muster.keyspace.Key;
import io.muster.keyspace.store.Survey;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a page shows of a directory: a part of its keys, or those that a search found.
///
/// @param address the page's
/// @param search what was searched; null when nothing was
/// @param note the number of keys
/// @param next where the list goes on; null at its end
/// @param form null when the visitor may not write here
/// @param removable whether it is empty, so that the visitor may delete it
/// @param changes null for a search
record DirectoryPart(
        String name,
        List<KeyLink> way,
        String address,
        @Nullable Search search,
        String note,
        List<KeyRow> rows,
        @Nullable KeyLink next,
        @Nullable KeyForm form,
        boolean removable,
        @Nullable ChangeList changes) {
    private static final int ROWS_MAX = 200;
    private static final int LOOKED_MAX = 1_000_000;

    /// A search, and what it did.
    record Search(String text, String result) {}

    static DirectoryPart of(Survey survey, Key key, PageFields query, Visitor visitor, ChangeList changes) {
        boolean mayWrite = visitor.mayWriteIn(key);
        String address = KeyLink.address(key);
        Survey.Listing listing = survey.list(key, query.asWritten("after"), ROWS_MAX);
        KeyLink next = listing.next().isEmpty()
                ? null
                : new KeyLink("More keys", address + "?after=" + PageFields.encode(listing.next()));
        return new DirectoryPart(
                key.isRoot() ? "All keys" : KeyLink.to(key).name(),
                KeyLink.wayTo(key),
                address,
                null,
                KeyRow.count(listing.size(), "key"),
                rows(listing.rows(), key, visitor),
                next,
                mayWrite ? KeyForm.in(key) : null,
                mayWrite && !key.isRoot() && listing.size() == 0,
                changes);
    }

    static DirectoryPart found(Survey survey, Key key, String text, PageFields query, Visitor visitor) {
        String address = KeyLink.address(key);
        Optional<Key> after = Optional.of(query.asWritten("after"))
                .filter(name -> !name.isEmpty())
                .map(Key::of);
        Survey.Findings findings = survey.search(key, text, after, ROWS_MAX, LOOKED_MAX);
        KeyLink next = findings.next()
                .map(last -> new KeyLink(
                        "Continue search",
                        address + "?search=" + PageFields.encode(text) + "&after=" + PageFields.encode(last.path())))
                .orElse(null);
        return new DirectoryPart(
                key.isRoot() ? "All keys" : KeyLink.to(key).name(),
                KeyLink.wayTo(key),
                address,
                new Search(
                        text,
                        String.format(
                                Locale.ROOT,
                                "Keys with “%s” in their names: %,d of %,d.",
                                text,
                                findings.rows().size(),
                                findings.looked())),
                "",
                rows(findings.rows(), key, visitor),
                next,
                null,
                false,
                null);
    }

    private static List<KeyRow> rows(List<Survey.Row> rows, Key key, Visitor visitor) {
        return rows.stream().map(row -> KeyRow.of(row, key, visitor)).toList();
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    DirectoryPart with(@Nullable KeyForm other) {
        return new DirectoryPart(name, way, address, search, note, rows, next, other, removable, changes);
    }
}
