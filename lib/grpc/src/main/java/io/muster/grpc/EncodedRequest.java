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
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.TxnRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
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

    /// Reads the messages of one call.
    ///
    /// @param gzip whether the call has declared that encoding
    /// @param maxBytes the limit after decompression
    record Decoder(boolean gzip, int maxBytes) {
        <Q extends MessageLite> EncodedRequest<Q> read(Method<Q, ?> method, ArrivedFrames.Message message) {
            Message type = (Message) method.question();
            if (message.format() > (gzip ? 1 : 0)) {
                return new EncodedRequest<>(type, unknownFormat(message.format()));
            }
            try {
                ByteString bytes = message.format() == 0 ? message.bytes() : decompress(message.bytes());
                return bytes.size() > maxBytes
                        ? new EncodedRequest<>(type, Refusal.tooLargeDecompressed(maxBytes))
                        : new EncodedRequest<>(type, method.opaque(), bytes);
            } catch (IOException e) {
                return new EncodedRequest<>(type, MALFORMED);
            }
        }

        private ByteString decompress(ByteString compressed) throws IOException {
            try (InputStream plain = new GZIPInputStream(compressed.newInput())) {
                int beyondLimit = (int) Math.min(maxBytes + 1L, Integer.MAX_VALUE);
                return UnsafeByteOperations.unsafeWrap(plain.readNBytes(beyondLimit));
            }
        }

        private static Refusal unknownFormat(int format) {
            return new Refusal(
                    Code.INTERNAL,
                    format == 1
                            ? "grpc: compressed flag set with identity or empty encoding"
                            : "grpc: received unexpected payload format " + format);
        }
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
