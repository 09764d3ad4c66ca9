package io.muster.api.v3.response;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Protobuf, where a message is the concatenation of its fields.
final class ProtobufEncoding implements Encoding {
    @Override
    public ByteString whole(Message message) {
        return message.toByteString();
    }

    @Override
    public ByteString opening(Message earlier, FieldDescriptor field) {
        return earlier.toByteString();
    }

    @Override
    public ByteString closing(FieldDescriptor field, Message later) {
        return later.toByteString();
    }

    @Override
    public ByteString elementPrefix(FieldDescriptor field, long size) {
        byte[] prefix = new byte[(int) (Outline.elementBytes(field.getNumber(), size) - size)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(prefix);
            out.writeTag(field.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt64NoTag(size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return UnsafeByteOperations.unsafeWrap(prefix);
    }

    @Override
    public ByteString separator() {
        return ByteString.EMPTY;
    }

    @Override
    public ByteString elements(Part part) {
        return part.protobuf();
    }

    @Override
    public int peakFactor() {
        return 2;
    }
}
