package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.kv.SpaceScan;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The prefixes and keys under a prefix that use the most space.
///
/// @param bounds empty unless the report covers only a part of the prefix
/// @param list the address of the list of keys
/// @param omitted which rows are shown; empty if all are
/// @param complete false if the time ran out
/// @param next the address of the report on the keys that were not reached; null if there are none
record V3SpacePart(
        String prefix,
        List<KeyLink> way,
        String bounds,
        String list,
        Figures total,
        List<Row> rows,
        String omitted,
        boolean complete,
        @Nullable String next) {
    /// Sizes for people.
    record Figures(String keys, String live, String history, String size) {
        static Figures of(SpaceScan.Space space) {
            return new Figures(
                    String.format(Locale.ROOT, "%,d", space.keys()),
                    KeyRow.size(space.liveBytes()),
                    KeyRow.size(space.historyBytes()),
                    KeyRow.size(space.bytes()));
        }
    }

    /// @param percent of the total
    record Row(KeyLink link, Figures figures, long percent, boolean complete) {}

    /// Scans in steps, so that other reads get their turn. Each step is admitted again.
    ///
    /// @param limit no step starts after this time
    static Result<V3View> read(V3Visit visit, PageFields query, Duration limit) {
        return V3Span.of(query).flatMap(span -> {
            SpaceScan scan = new SpaceScan(span.range(), span.prefix().size());
            long start = System.nanoTime();
            Result<Boolean> done;
            do {
                done = visit.inspect(store -> store.advance(scan));
            } while (done.equals(Result.of(false)) && System.nanoTime() - start < limit.toNanos());
            return done.map(_ -> new V3View(200, "v3-space", "Space", of(span, scan.finish())));
        });
    }

    private static V3SpacePart of(V3Span span, SpaceScan.Report report) {
        List<Row> rows = report.largest().stream()
                .map(share -> new Row(
                        span.link(share.group(), V3ConsoleRoutes.SPACE),
                        Figures.of(share.space()),
                        Math.round(100.0
                                * share.space().bytes()
                                / Math.max(1, report.total().bytes())),
                        share.complete()))
                .toList();
        ByteString next = report.next();
        return new V3SpacePart(
                Escapes.of(span.prefix()),
                V3Links.wayTo(span.prefix(), V3ConsoleRoutes.SPACE),
                span.bounds(),
                span.address(V3ConsoleRoutes.PREFIX),
                Figures.of(report.total()),
                rows,
                rows.size() == report.groups()
                        ? ""
                        : String.format(
                                Locale.ROOT, "The largest %d of %,d prefixes and keys.", rows.size(), report.groups()),
                report.complete(),
                next == null ? null : span.startingAt(next).address(V3ConsoleRoutes.SPACE));
    }
}
