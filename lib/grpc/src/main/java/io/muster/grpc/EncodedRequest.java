package io.muster.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.HasByteBuffer;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.TxnRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A request that is not parsed yet. Two bytes can become an object, so it first needs room for its parsed size.
final class EncodedRequest<Q extends MessageLite> {
    // The limit of protobuf's parser.
    private static final int DEPTH_MAX = 100;

    // The heap that a nested message or a list element takes, besides its encoded size.
    private static final int OBJECT_BYTES = 96;

    private static final Refusal MALFORMED =
            new Refusal(Code.INVALID_ARGUMENT, "the request is not a valid message for this method");

    private final Message type;
    private final boolean opaque;
    private final @Nullable ByteString bytes;
    private final long objects;
    private final Refusal refusal;

    private EncodedRequest(Message type, boolean opaque, ByteString bytes) throws IOException {
        this.type = type;
        this.opaque = opaque;
        this.bytes = bytes;
        this.objects = opaque ? 0 : countObjects(bytes.newCodedInput(), type.getDescriptorForType(), 0);
        this.refusal = MALFORMED;
    }

    private EncodedRequest(Message type, Refusal refusal) {
        this.type = type;
        this.opaque = false;
        this.bytes = null;
        this.objects = 0;
        this.refusal = refusal;
    }

    /// Throws nothing for a bad request, because gRPC would log a stack trace for each.
    ///
    /// @param maxBytes the limit that gRPC applies while it decompresses
    record Reader<Q extends MessageLite>(Q type, boolean opaque, int maxBytes)
            implements MethodDescriptor.Marshaller<EncodedRequest<Q>> {
        @Override
        public InputStream stream(EncodedRequest<Q> request) {
            return Objects.requireNonNull(request.bytes).newInput();
        }

        @Override
        public EncodedRequest<Q> parse(InputStream stream) {
            try {
                return new EncodedRequest<>((Message) type, opaque, read(stream));
            } catch (IOException | StatusRuntimeException e) {
                boolean tooLarge = Status.fromThrowable(e).getCode() == Status.Code.RESOURCE_EXHAUSTED;
                return new EncodedRequest<>(
                        (Message) type, tooLarge ? Refusal.tooLargeDecompressed(maxBytes) : MALFORMED);
            }
        }
    }

    private static ByteString read(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) {
            return UnsafeByteOperations.unsafeWrap(stream.readAllBytes());
        }
        int size = stream.available();
        ByteBuffer frame =
                stream instanceof HasByteBuffer frames && frames.byteBufferSupported() ? frames.getByteBuffer() : null;
        // A frame on the heap is StreamGuard's own copy, which nobody changes.
        if (frame != null && frame.hasArray() && frame.remaining() == size) {
            return UnsafeByteOperations.unsafeWrap(frame.array(), frame.arrayOffset() + frame.position(), size);
        }
        byte[] bytes = new byte[size];
        return UnsafeByteOperations.unsafeWrap(bytes, 0, stream.readNBytes(bytes, 0, size));
    }

    /// The reason why [#parse] returns null.
    Refusal refusal() {
        return refusal;
    }

    /// About how much heap the parsed request takes.
    long heapBytes() {
        return bytes == null ? 0 : bytes.size() + objects * OBJECT_BYTES;
    }

    /// The request without unknown fields, which nobody reads; null if it is malformed or too large.
    @SuppressWarnings("unchecked") // the type is a Q
    @Nullable
    Q parse() {
        if (bytes == null) {
            return null;
        }
        if (opaque) {
            return (Q) BytesValue.of(bytes);
        }
        CodedInputStream in = bytes.newCodedInput();
        // A shared part keeps all bytes in memory. The store copies what it keeps of these two requests.
        in.enableAliasing(type instanceof PutRequest || type instanceof TxnRequest);
        try {
            return (Q) DiscardUnknownFieldsParser.wrap(type.getParserForType()).parseFrom(in);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /// Counts the nested messages and the elements of lists.
    private static long countObjects(CodedInputStream in, Descriptor type, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("too many levels of messages");
        }
        long count = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean delimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (field != null && delimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                count += 1 + countObjects(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (field != null && delimited && field.isPackable()) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                count += length;
            } else if (in.skipField(tag)) {
                count += field != null && field.isRepeated() ? 1 : 0;
            } else {
                throw new IOException("the end of a group that has not begun");
            }
        }
        return count;
    }
}
