package io.muster.backup.deletion;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.lease.Leases;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The v3 keys of a past state under a prefix. They stay on disk, and are read in pages.
public record PastKeys(MvccView view, KeyPrefix prefix) {
    private static final Identity ROOT = Identity.newBuilder().setRoot(true).build();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /// The next keys, without their values; none after the last.
    ///
    /// @param after null for the first page
    public List<KeyValue> page(@Nullable ByteString after, int limit) {
        KeyRange range = prefix.range();
        return read(RangeRequest.newBuilder()
                .setKey(after == null ? range.start() : after.concat(ZERO))
                .setRangeEnd(Objects.requireNonNullElse(range.end(), ZERO))
                .setKeysOnly(true)
                .setLimit(limit));
    }

    /// A key of a page, with its value and lease.
    public KeyValue load(ByteString key) {
        return read(RangeRequest.newBuilder().setKey(key)).getFirst();
    }

    /// The TTL that a lease was granted with; 0 if it did not exist.
    public long grantedTtl(long lease) {
        StoredLease found = Leases.find(view.tables(), lease);
        return found == null ? 0 : found.getTtl();
    }

    private List<KeyValue> read(RangeRequest.Builder request) {
        return switch (view.range(request.build(), ROOT, ResponseMemory.UNLIMITED)) {
            case Result.Ok<RangeResponse>(RangeResponse response) -> response.getKvsList();
            case Result.Failed<RangeResponse> failed ->
                throw new IllegalStateException(
                        "cannot read the rebuilt keys: " + failed.error().text());
        };
    }
}
