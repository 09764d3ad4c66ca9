package io.muster.mvcc.kv;

import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Answers the ranges of one view with responses of any size, which are read while they are sent.
public final class RangeOutlines implements AutoCloseable {
    private final RangeCounts counts;
    private final SortMemory sortBytes;
    private final Queue<SortedRange> sorts = new ConcurrentLinkedQueue<>();

    /// @param sortBytes the budget of all views for ranges that are not in key order
    public RangeOutlines(RangeCounts counts, SortMemory sortBytes) {
        this.counts = counts;
        this.sortBytes = sortBytes;
    }

    public Result<Outline<RangeResponse>> outline(Keys keys, RangeRequest request) {
        return Selection.of(keys, request).map(this::outline);
    }

    Outline<RangeResponse> outline(Selection asked) {
        Selection selection = asked.detached();
        if (selection.inKeyOrder() || selection.request().getCountOnly()) {
            // The shared counts are those of complete revisions that are not compacted.
            boolean shares = selection.laterChanges() == 0
                    && selection.revision() >= selection.keys().totals().compactRevision();
            return new RangeChunks(selection, shares ? counts : new RangeCounts())
                    .read(Long.MAX_VALUE)
                    .outline();
        }
        SortedRange sorted = new SortedRange(selection, sortBytes);
        sorts.add(sorted);
        return sorted.outline();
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
