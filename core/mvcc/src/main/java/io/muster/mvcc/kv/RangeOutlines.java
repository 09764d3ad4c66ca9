package io.muster.mvcc.kv;

import io.muster.common.admission.Budget;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Answers the ranges of one view with responses of any size, which are read while they are sent.
public final class RangeOutlines implements AutoCloseable {
    private final RangeCounts counts;
    private final Budget sortBytes;
    private final Queue<SortedRange> sorts = new ConcurrentLinkedQueue<>();

    /// @param sortBytes the budget of all views for ranges that are not in key order
    public RangeOutlines(RangeCounts counts, Budget sortBytes) {
        this.counts = counts;
        this.sortBytes = sortBytes;
    }

    public Result<Outline<RangeResponse>> outline(Keys keys, RangeRequest request) {
        return Selection.of(keys, request).map(selection -> {
            if (selection.inKeyOrder() || request.getCountOnly()) {
                return new RangeChunks(selection, counts).read(Long.MAX_VALUE).outline();
            }
            SortedRange sorted = new SortedRange(selection, sortBytes);
            sorts.add(sorted);
            return sorted.outline();
        });
    }

    /// The request must have passed [RequestCheck#checkStream].
    public Result<RangeChunks> chunks(Keys keys, RangeRequest request) {
        return Selection.of(keys, request).map(selection -> new RangeChunks(selection, counts));
    }

    @Override
    public void close() {
        sorts.forEach(SortedRange::close);
    }
}
