package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Answers one range request. It holds no more keys than the limit, and reads only the values that it returns or sorts
/// by.
public final class RangeQuery {
    /// `value` is empty unless the keys are sorted by it.
    private record Hit(Version version, ByteString value) {}

    private final Selection selection;
    private final Keys keys;
    private final RangeRequest request;
    private final ResponseMemory memory;
    private final long limit;
    private final boolean byValue;
    private final List<Hit> hits = new ArrayList<>();
    private long seen;
    private long matches;
    private boolean exhausted;

    private RangeQuery(Selection selection, ResponseMemory memory) {
        this.selection = selection;
        this.keys = selection.keys();
        this.request = selection.request();
        this.memory = memory;
        this.limit = selection.limit();
        this.byValue = request.getSortTarget() == SortTarget.VALUE;
    }

    /// Reads a range.
    ///
    /// @param counts null while the newest revision may still change
    public static Result<RangeResponse> run(
            Keys keys, RangeRequest request, ResponseMemory memory, @Nullable RangeCounts counts) {
        return Selection.of(keys, request).flatMap(selection -> new RangeQuery(selection, memory).run(counts));
    }

    private Result<RangeResponse> run(@Nullable RangeCounts counts) {
        long revision = selection.revision();
        KeyRange range = selection.range();
        boolean inKeyOrder = selection.inKeyOrder();
        long count;
        boolean pastPage =
                counts != null && !range.isSingle() && revision < keys.totals().revision();
        KeyCursor recent = pastPage ? RecentKeyCursor.open(keys, range, revision, request.getLimit()) : null;
        try (KeyCursor cursor = recent == null ? keys.scan(range, revision) : recent) {
            V3Error error = request.getCountOnly() ? null : inKeyOrder ? takeFirst(cursor) : takeSorted(cursor);
            if (error != null) {
                return error.result();
            }
            if (exhausted || counts == null || range.isSingle()) {
                count = seen;
                while (!exhausted && cursor.next()) {
                    count++;
                }
            } else {
                count = counts.count(keys, range, revision, cursor, seen);
                counts.remember(range, revision, count);
                if (inKeyOrder && !selection.isFiltered() && !hits.isEmpty()) {
                    counts.remember(selection.after(hits.getLast().version().key()), revision, count - hits.size());
                }
            }
        }
        return respond(count);
    }

    private @Nullable V3Error takeFirst(KeyCursor cursor) {
        for (Version version = nextMatch(cursor); version != null && matches <= limit; version = nextMatch(cursor)) {
            V3Error error = memory.grow(version.heapBytes(false));
            if (error != null) {
                return error;
            }
            hits.add(new Hit(version, ByteString.EMPTY));
        }
        return null;
    }

    private @Nullable V3Error takeSorted(KeyCursor cursor) {
        boolean sortsAll = selection.sortsAll();
        Comparator<Hit> order = order();
        var best = new PriorityQueue<>(order.reversed());
        long held = 0;
        long granted = 0;
        for (Version version = nextMatch(cursor); version != null; version = nextMatch(cursor)) {
            best.add(new Hit(version, byValue ? keys.value(version) : ByteString.EMPTY));
            held += version.heapBytes(byValue);
            if (matches > limit) {
                held -= best.remove().version().heapBytes(byValue);
            }
            V3Error error = held > granted ? memory.grow(held - granted) : null;
            if (error != null) {
                return error;
            }
            granted = Math.max(granted, held);
            if (matches > limit && !sortsAll) {
                break;
            }
        }
        hits.addAll(best);
        hits.sort(order);
        return null;
    }

    private Result<RangeResponse> respond(long count) {
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(keys.header())
                .setCount(count)
                .setMore(matches > limit);
        boolean load = !request.getKeysOnly() && !byValue;
        if (load) {
            long valueBytes = 0;
            for (Hit hit : hits) {
                valueBytes += hit.version().valueBytes();
            }
            V3Error error = memory.grow(valueBytes);
            if (error != null) {
                return error.result();
            }
        }
        for (Hit hit : hits) {
            Version version = hit.version();
            response.addKvs(
                    load ? keys.load(version) : version.with(request.getKeysOnly() ? ByteString.EMPTY : hit.value()));
        }
        return Result.of(response.build());
    }

    private @Nullable Version nextMatch(KeyCursor cursor) {
        while (cursor.next()) {
            seen++;
            Version version = cursor.version();
            if (selection.matches(version)) {
                matches++;
                return version;
            }
        }
        exhausted = true;
        return null;
    }

    /// Ties are in key order, in both directions.
    private Comparator<Hit> order() {
        Comparator<Hit> byKey = Comparator.comparing(hit -> hit.version().key(), KeyRange.ORDER);
        Comparator<Hit> target =
                switch (request.getSortTarget()) {
                    case KEY, UNRECOGNIZED -> byKey;
                    case VERSION ->
                        Comparator.comparingLong(hit -> hit.version().number());
                    case CREATE -> Comparator.comparingLong(hit -> hit.version().create());
                    case MOD -> Comparator.comparingLong(hit -> hit.version().mod());
                    case VALUE -> Comparator.comparing(Hit::value, KeyRange.ORDER);
                };
        return (request.getSortOrder() == SortOrder.DESCEND ? target.reversed() : target).thenComparing(byKey);
    }
}
