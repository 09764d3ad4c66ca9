package io.muster.bench.v3;

import com.google.protobuf.WireFormat;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Parses the response to `Range` or `RangeStream` as it arrives. It holds one key at a time, whatever the size of a
/// message.
final class RangeReader implements GrpcConnection.BodyListener {
    private static final int INCOMPLETE = -1;

    private final boolean streamed;
    private final Consumer<KeyValue> keys;
    private final RangeResponse.Builder summary = RangeResponse.newBuilder();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    /// The unparsed bytes of the current gRPC message, and of the `RangeResponse` in it.
    private long messageLeft;

    private long responseLeft;
    private boolean ended;

    private RangeReader(boolean streamed, Consumer<KeyValue> keys) {
        this.streamed = streamed;
        this.keys = keys;
    }

    /// Calls `Range`, and returns the response without its keys. Nothing is read while the consumer runs.
    ///
    /// @throws IllegalStateException if the response is missing or incomplete
    static RangeResponse range(String url, RangeRequest request, Consumer<KeyValue> keys) throws IOException {
        return new RangeReader(false, keys).call(url, "Range", request);
    }

    /// The same for `RangeStream`, whose responses are merged.
    static RangeResponse stream(String url, RangeRequest request, Consumer<KeyValue> keys) throws IOException {
        return new RangeReader(true, keys).call(url, "RangeStream", request);
    }

    private RangeResponse call(String url, String method, RangeRequest request) throws IOException {
        try (GrpcLoop loop = new GrpcLoop()) {
            loop.connect(url).open("/etcdserverpb.KV/" + method, this).sendLast(request);
            loop.pollUntil(() -> ended);
        }
        if (messageLeft != 0 || buffer.position() > 0 || !summary.hasHeader()) {
            throw new IllegalStateException(method + " ended without a complete response");
        }
        return summary.build();
    }

    @Override
    public void onBytes(ByteBuffer bytes) throws IOException {
        buffer = GrpcConnection.withRoom(buffer, bytes.remaining()).put(bytes).flip();
        int parsed = 0;
        while (parseNext()) {
            parsed = buffer.position();
        }
        buffer.position(parsed).compact();
    }

    @Override
    public void onEnd() {
        ended = true;
    }

    /// Parses the header of a message or one field, and returns false if that has not arrived completely.
    private boolean parseNext() throws IOException {
        int start = buffer.position();
        if (messageLeft == 0) {
            if (buffer.remaining() < GrpcConnection.MESSAGE_HEADER) {
                return false;
            }
            messageLeft = Integer.toUnsignedLong(buffer.getInt(start + 1));
            responseLeft = streamed ? 0 : messageLeft;
            buffer.position(start + GrpcConnection.MESSAGE_HEADER);
            return true;
        }
        long tag = varint();
        long number = varint();
        if (number == INCOMPLETE) {
            return false;
        }
        if (responseLeft == 0) {
            // The only field of a RangeStreamResponse.
            responseLeft = number;
        } else {
            long length = WireFormat.getTagWireType((int) tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED ? number : 0;
            if (length > buffer.remaining()) {
                return false;
            }
            int size = buffer.position() - start + (int) length;
            // A field alone is a valid message.
            RangeResponse field = RangeResponse.parseFrom(buffer.slice(start, size));
            if (field.getKvsCount() > 0) {
                keys.accept(field.getKvs(0));
            } else {
                summary.mergeFrom(field);
            }
            buffer.position(start + size);
            responseLeft -= size;
        }
        messageLeft -= buffer.position() - start;
        return true;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; buffer.hasRemaining(); shift += 7) {
            byte next = buffer.get();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return INCOMPLETE;
    }
}
