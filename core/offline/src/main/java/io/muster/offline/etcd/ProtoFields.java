package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The fields of a protobuf message by number. Absent fields have protobuf's defaults.
///
/// etcd's stored v3 messages are read this way where the v3 libraries must not be loaded.
final class ProtoFields {
    private record Field(int number, long value, ByteString bytes) {}

    private final List<Field> fields = new ArrayList<>();

    /// The results of [#bytes] share memory with `message`.
    ProtoFields(ByteString message) throws IOException {
        CodedInputStream in = message.newCodedInput();
        in.enableAliasing(true);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            switch (WireFormat.getTagWireType(tag)) {
                case WireFormat.WIRETYPE_VARINT -> fields.add(new Field(number, in.readInt64(), ByteString.EMPTY));
                case WireFormat.WIRETYPE_LENGTH_DELIMITED -> fields.add(new Field(number, 0, in.readBytes()));
                default -> in.skipField(tag);
            }
        }
    }

    boolean has(int number) {
        return find(number).number == number;
    }

    long number(int number) {
        return find(number).value;
    }

    ByteString bytes(int number) {
        return find(number).bytes;
    }

    String text(int number) {
        return bytes(number).toStringUtf8();
    }

    ProtoFields message(int number) throws IOException {
        return new ProtoFields(bytes(number));
    }

    List<ByteString> repeated(int number) {
        return fields.stream()
                .filter(field -> field.number == number)
                .map(Field::bytes)
                .toList();
    }

    private Field find(int number) {
        for (Field field : fields.reversed()) {
            if (field.number == number) {
                return field;
            }
        }
        return new Field(0, 0, ByteString.EMPTY);
    }
}
