package io.muster.api.v3.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.v3.LeaseLeasesResponse;
import io.muster.grpc.v3.LeaseStatus;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.lease.LeaseKeys;
import io.muster.mvcc.lease.Leases;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The responses about leases that may have any size. They are read while they are sent, unless they are small.
record LeaseLists(V3Context context, MvccView view, V3Call call) {
    private static final int SMALL_BYTES = 1 << 10;

    private record Expiry(long millis, long id) {}

    /// Adds the keys of a lease, if the client may read them.
    Result<Outline<LeaseTimeToLiveResponse>> withKeys(LeaseTimeToLiveResponse head) {
        int field = LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER;
        long[] bytes = {0};
        V3Error denied = checkKeys(head.getID(), key -> bytes[0] += Outline.elementBytes(field, key.size()));
        return denied != null
                ? denied.result()
                : Result.of(
                        outline(head, field, bytes[0], new LeaseKeys(view.tables(), head.getID(), ByteString.EMPTY)));
    }

    /// As in etcd, the lease that expires first comes first.
    Result<Outline<LeaseLeasesResponse>> all() {
        List<Expiry> leases = new ArrayList<>();
        Leases.forEachAfter(view.tables(), 0, lease -> leases.add(expiry(lease)));
        // As in etcd 3.5, the list needs read access to the keys of all leases.
        boolean isRoot = context.check(call.identity(), Requires.ROOT) == null;
        long bytes = 0;
        for (Expiry lease : leases) {
            V3Error denied = isRoot ? null : checkKeys(lease.id(), _ -> {});
            if (denied != null) {
                return denied.result();
            }
            bytes += Outline.elementBytes(
                    LeaseLeasesResponse.LEASES_FIELD_NUMBER, status(lease.id()).getSerializedSize());
        }
        leases.sort(Comparator.comparingLong(Expiry::millis));
        LeaseLeasesResponse head = LeaseLeasesResponse.newBuilder()
                .setHeader(context.header(view.state().revision()))
                .build();
        LongBuffer ids = LongBuffer.wrap(leases.stream().mapToLong(Expiry::id).toArray());
        return Result.of(outline(head, LeaseLeasesResponse.LEASES_FIELD_NUMBER, bytes, new Ids(ids, 0)));
    }

    private static <A extends Message> Outline<A> outline(A head, int field, long bytes, Parts parts) {
        Outline<A> outline = Outline.listed(head, field, bytes, parts);
        return bytes <= SMALL_BYTES ? new Outline.Whole<>(outline.whole()) : outline;
    }

    // Stops at the first key that the client may not read.
    private @Nullable V3Error checkKeys(long lease, Consumer<ByteString> visitor) {
        List<V3Error> errors = new ArrayList<>(1);
        Leases.everyChunk(view.tables(), lease, keys -> {
            for (ByteString key : keys) {
                V3Error denied = context.checkRead(call.identity(), KeyRange.single(key));
                if (denied != null) {
                    errors.add(denied);
                    return false;
                }
                visitor.accept(key);
            }
            return true;
        });
        return errors.isEmpty() ? null : errors.getFirst();
    }

    private static Expiry expiry(StoredLease lease) {
        return new Expiry(lease.getStampTime() + 1000 * Leases.span(lease), lease.getId());
    }

    private static LeaseStatus status(long id) {
        return LeaseStatus.newBuilder().setID(id).build();
    }

    private record Ids(LongBuffer ids, int from) implements Parts {
        private static final int STATUS_BYTES = 64;

        @Override
        public Result<Next> read(ResponseMemory memory) {
            int to = Math.min(ids.limit(), from + BYTES / STATUS_BYTES);
            V3Error refusal = memory.grow((long) (to - from) * STATUS_BYTES);
            if (refusal != null) {
                return refusal.result();
            }
            LeaseLeasesResponse.Builder part = LeaseLeasesResponse.newBuilder();
            for (int i = from; i < to; i++) {
                part.addLeases(status(ids.get(i)));
            }
            return Result.of(new Next(new Part(part.build()), to == ids.limit() ? null : new Ids(ids, to)));
        }

        @Override
        public long heapBytes() {
            return (long) Long.BYTES * ids.limit();
        }
    }
}
