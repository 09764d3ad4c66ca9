package io.muster.api.v3.response;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.Random;

/// The parts of a range with one key each, whose values follow from their numbers.
///
/// @param unreadable the number of the key whose read fails with [V3Error#CORRUPT]
public record NumberedKeys(int next, int count, int valueBytes, int unreadable) implements Parts {
    public static Outline<RangeResponse> range(int count, int valueBytes) {
        return range(count, valueBytes, -1);
    }

    public static Outline<RangeResponse> range(int count, int valueBytes, int unreadable) {
        long bytes = 0;
        for (int number = 0; number < count; number++) {
            bytes += part(number, valueBytes).getSerializedSize();
        }
        RangeResponse head = RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7))
                .setMore(true)
                .setCount(count)
                .build();
        return Outline.listed(
                head, RangeResponse.KVS_FIELD_NUMBER, bytes, new NumberedKeys(0, count, valueBytes, unreadable));
    }

    @Override
    public Result<Next> read(ResponseMemory memory) {
        V3Error error = next == unreadable ? V3Error.CORRUPT : memory.grow(valueBytes);
        return error != null
                ? error.result()
                : Result.of(new Next(
                        new Part(part(next, valueBytes)),
                        next + 1 == count ? null : new NumberedKeys(next + 1, count, valueBytes, unreadable)));
    }

    private static RangeResponse part(int number, int valueBytes) {
        byte[] value = new byte[valueBytes];
        new Random(number).nextBytes(value);
        return RangeResponse.newBuilder()
                .addKvs(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key" + number))
                        .setValue(ByteString.copyFrom(value)))
                .build();
    }
}
