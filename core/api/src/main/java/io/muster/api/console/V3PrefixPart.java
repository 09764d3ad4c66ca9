package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.kv.KeyListing;
import io.muster.mvcc.kv.KeyVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the v3 keys and prefixes under a prefix.
///
/// @param bounds empty unless the page covers only a part of the prefix
/// @param space the address of the space report
/// @param next the address of the next page; null on the last one
/// @param form null when the visitor may not write here
record V3PrefixPart(
        String prefix,
        List<KeyLink> way,
        String bounds,
        long revision,
        String space,
        List<Row> rows,
        @Nullable String next,
        @Nullable V3Form form) {
    /// A key or a prefix.
    ///
    /// @param note the size and lease of a key
    record Row(KeyLink link, String excerpt, String note) {}

    static Result<V3View> read(V3Visit visit, PageFields query) {
        return V3Span.of(query)
                .flatMap(span -> visit.inspect(store ->
                        store.list(span.range(), span.prefix().size()).map(listing -> of(span, listing, store))))
                .map(part -> new V3View(200, "v3-prefix", part.prefix.isEmpty() ? "All v3 keys" : part.prefix, part));
    }

    private static V3PrefixPart of(V3Span span, KeyListing listing, Inspector store) {
        ByteString next = listing.next();
        return new V3PrefixPart(
                Escapes.of(span.prefix()),
                V3Links.wayTo(span.prefix(), V3ConsoleRoutes.PREFIX),
                span.bounds(),
                store.revision(),
                span.address(V3ConsoleRoutes.SPACE),
                listing.entries().stream().map(entry -> row(span, entry)).toList(),
                next == null ? null : span.startingAt(next).address(V3ConsoleRoutes.PREFIX),
                store.mayWrite(span.range().start()) ? V3Form.in(span.prefix()) : null);
    }

    private static Row row(V3Span span, KeyListing.Entry entry) {
        KeyLink link = span.link(entry.group(), V3ConsoleRoutes.PREFIX);
        KeyVersion version = entry.version();
        if (version == null) {
            return new Row(link, "", "");
        }
        ByteString value = version.value();
        boolean isText = value != null && V3Value.isText(value);
        return new Row(
                link,
                value != null && isText ? KeyRow.excerpt(value.toStringUtf8()) : "",
                KeyRow.size(version.valueBytes())
                        + (value != null && !isText ? ", binary" : "")
                        + (version.lease() == 0 ? "" : ", leased"));
    }
}
