package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;

/// What a range request asks of the keys at one revision.
///
/// @param laterChanges how many changes of the next revision count too, for a range inside a transaction
record Selection(Keys keys, RangeRequest request, long revision, int laterChanges) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    static Result<Selection> of(Keys keys, RangeRequest request) {
        long newest = keys.totals().revision();
        long revision = request.getRevision() > 0 ? request.getRevision() : newest;
        if (revision > newest) {
            return V3Error.FUTURE_REVISION.result();
        }
        if (revision < keys.totals().compactRevision()) {
            return V3Error.COMPACTED.result();
        }
        return Result.of(new Selection(keys, request, revision, 0));
    }

    /// A copy to keep while a response is sent. See [KeyRange#detached].
    Selection detached() {
        RangeRequest own = request.toBuilder()
                .setKey(KeyRange.detached(request.getKey()))
                .setRangeEnd(KeyRange.detached(request.getRangeEnd()))
                .build();
        return new Selection(keys, own, revision, laterChanges);
    }

    KeyRange range() {
        return KeyRange.of(request.getKey(), request.getRangeEnd());
    }

    KeyCursor scan(KeyRange part) {
        return laterChanges == 0 || part.isEmpty()
                ? keys.scan(part, revision)
                : keys.scanPast(part, revision, laterChanges);
    }

    /// The rest of the range, where clients start their next page.
    KeyRange after(ByteString key) {
        return new KeyRange(key.concat(ZERO), range().end());
    }

    long limit() {
        return request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    }

    boolean inKeyOrder() {
        return request.getSortTarget() == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND;
    }

    /// Without an order or a filter, etcd sorts only the first `limit + 1` keys.
    boolean sortsAll() {
        return request.getSortOrder() != SortOrder.NONE || isFiltered();
    }

    boolean isFiltered() {
        return RequestCheck.isFiltered(request);
    }

    boolean matches(Version version) {
        return within(version.mod(), request.getMinModRevision(), request.getMaxModRevision())
                && within(version.create(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    /// What a key adds to the encoded response.
    long encodedBytes(Version version) {
        return Outline.elementBytes(RangeResponse.KVS_FIELD_NUMBER, version.encodedBytes(!request.getKeysOnly()));
    }

    long heapBytes(Version version) {
        return version.heapBytes(!request.getKeysOnly());
    }

    /// Loads the values of keys, if the memory allows it.
    Result<Part> load(List<Version> versions, ResponseMemory memory) {
        V3Error refusal =
                memory.grow(versions.stream().mapToLong(this::heapBytes).sum());
        if (refusal != null) {
            return refusal.result();
        }
        RangeResponse.Builder part = RangeResponse.newBuilder();
        for (Version version : versions) {
            part.addKvs(request.getKeysOnly() ? version.with(ByteString.EMPTY) : keys.load(version));
        }
        return Result.of(new Part(part.build()));
    }

    private static boolean within(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }
}
