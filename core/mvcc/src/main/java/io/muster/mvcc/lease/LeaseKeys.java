package io.muster.mvcc.lease;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.TableReader;
import java.util.List;

/// The keys of a lease from one on, as the parts of a `LeaseTimeToLiveResponse`.
public record LeaseKeys(TableReader tables, long id, ByteString from) implements Parts {
    /// The heap that a key takes in a response, besides its bytes.
    public static final int KEY_BYTES = 64;

    @Override
    public Result<Next> read(ResponseMemory memory) {
        List<ByteString> keys = Leases.keys(tables, id, from);
        V3Error refusal = memory.grow(
                keys.stream().mapToLong(key -> (long) KEY_BYTES + key.size()).sum());
        if (refusal != null) {
            return refusal.result();
        }
        return Result.of(new Next(
                new Part(LeaseTimeToLiveResponse.newBuilder().addAllKeys(keys).build()),
                keys.isEmpty()
                        ? null
                        : new LeaseKeys(tables, id, keys.getLast().concat(ByteString.copyFrom(new byte[1])))));
    }
}
