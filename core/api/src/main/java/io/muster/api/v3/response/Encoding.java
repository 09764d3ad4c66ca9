package io.muster.api.v3.response;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.mvcc.api.Part;

/// A wire format, in the pieces from which [Layout] assembles a message.
public interface Encoding {
    Encoding PROTOBUF = new ProtobufEncoding();

    ByteString whole(Message message);

    /// What precedes the first element of a field.
    ///
    /// @param earlier has the fields with lower numbers
    ByteString opening(Message earlier, FieldDescriptor field);

    /// What follows the last element of a field.
    ///
    /// @param later has the fields with higher numbers
    ByteString closing(FieldDescriptor field, Message later);

    /// What precedes an element that is assembled itself, and has this size in protobuf's encoding.
    ByteString elementPrefix(FieldDescriptor field, long size);

    /// What stands between two elements.
    ByteString separator();

    /// The elements of a part; empty if it has none.
    ByteString elements(Part part);

    /// How many times its own size a part takes on the heap while it is encoded.
    int peakFactor();
}
