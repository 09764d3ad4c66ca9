package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.kv.KeyGroup;
import java.util.Optional;

/// The keys that a list or a space report covers: those with a prefix, within optional bounds. Bounds come from paging,
/// and from permissions for ranges that are not prefixes.
///
/// @param from the first key; empty for no bound
/// @param end the first key that is left out; empty for no bound
record V3Span(ByteString prefix, ByteString from, ByteString end) {
    // A bound may be the name of a group of long keys, or follow the longest key.
    private static final int BOUND_BYTES_MAX = KeyGroup.NAME_BYTES_MAX + 1;

    static V3Span of(ByteString prefix) {
        return new V3Span(prefix, ByteString.EMPTY, ByteString.EMPTY);
    }

    static Result<V3Span> of(PageFields query) {
        return V3Links.bytes(query, "prefix", KeyGroup.NAME_BYTES_MAX)
                .flatMap(prefix -> V3Links.bytes(query, "from", BOUND_BYTES_MAX)
                        .flatMap(from -> V3Links.bytes(query, "end", BOUND_BYTES_MAX)
                                .map(end -> new V3Span(prefix, from, end))));
    }

    /// The page of exactly the keys of a range; empty if its bounds are too long.
    static Optional<KeyLink> linkTo(KeyRange range) {
        ByteString start = range.start();
        ByteString end = range.end() == null ? ByteString.EMPTY : range.end();
        if (start.size() > KeyGroup.NAME_BYTES_MAX || end.size() > BOUND_BYTES_MAX) {
            return Optional.empty();
        }
        if (range.isSingle()) {
            return Optional.of(new KeyLink(Escapes.of(start), V3Links.toKey(start)));
        }
        if (range.equals(KeyRange.prefix(start))) {
            return Optional.of(new KeyLink(Escapes.of(start) + "*", of(start).address(V3ConsoleRoutes.PREFIX)));
        }
        V3Span span = new V3Span(ByteString.EMPTY, start, end);
        return Optional.of(new KeyLink("Keys " + span.bounds(), span.address(V3ConsoleRoutes.PREFIX)));
    }

    KeyRange range() {
        KeyRange all = KeyRange.prefix(prefix);
        ByteString last = all.end();
        return new KeyRange(
                KeyRange.ORDER.compare(from, all.start()) > 0 ? from : all.start(),
                !end.isEmpty() && (last == null || KeyRange.ORDER.compare(end, last) < 0) ? end : last);
    }

    V3Span startingAt(ByteString next) {
        return new V3Span(prefix, next, end);
    }

    /// @param page the path of the list or of the space report
    String address(String page) {
        return page + "?prefix=" + V3Links.encode(prefix)
                + (from.isEmpty() ? "" : "&from=" + V3Links.encode(from))
                + (end.isEmpty() ? "" : "&end=" + V3Links.encode(end));
    }

    /// The bounds for people; empty if there are none.
    String bounds() {
        return ((from.isEmpty() ? "" : "from “" + Escapes.of(from) + "”")
                        + (end.isEmpty() ? "" : " before “" + Escapes.of(end) + "”"))
                .strip();
    }

    /// The link to a group of these keys, named from the prefix's last slash on. Long keys have no address.
    KeyLink link(KeyGroup group, String page) {
        ByteString name = group.name();
        int start = V3Links.levelStart(prefix, prefix.size());
        String label = Escapes.of(start == name.size() ? name : name.substring(start));
        return switch (group.kind()) {
            case KEY -> new KeyLink(label, V3Links.toKey(name));
            case PREFIX -> new KeyLink(label, new V3Span(name, inside(from, name), inside(end, name)).address(page));
            case TOO_LONG -> new KeyLink(label + "…", "");
        };
    }

    private static ByteString inside(ByteString bound, ByteString prefix) {
        return bound.size() > prefix.size() && bound.startsWith(prefix) ? bound : ByteString.EMPTY;
    }
}
