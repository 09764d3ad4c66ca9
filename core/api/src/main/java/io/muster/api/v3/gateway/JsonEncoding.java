package io.muster.api.v3.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.muster.api.v3.response.Encoding;
import io.muster.mvcc.api.Part;

/// The gateway's JSON. Each piece is cut from what the library prints for a small message.
final class JsonEncoding implements Encoding {
    static final Encoding INSTANCE = new JsonEncoding();

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final String EMPTY = "{}";
    private static final ByteString COMMA = ByteString.copyFromUtf8(",");

    private JsonEncoding() {}

    @Override
    public ByteString whole(Message message) {
        return ByteString.copyFromUtf8(print(message));
    }

    @Override
    public ByteString opening(Message earlier, FieldDescriptor field) {
        String text = print(earlier);
        String members = text.equals(EMPTY) ? "{" : text.substring(0, text.length() - 1) + ",";
        return ByteString.copyFromUtf8(members + "\"" + field.getName() + "\":" + (field.isRepeated() ? "[" : ""));
    }

    @Override
    public ByteString closing(FieldDescriptor field, Message later) {
        String text = print(later);
        String members = text.equals(EMPTY) ? "}" : "," + text.substring(1);
        return ByteString.copyFromUtf8((field.isRepeated() ? "]" : "") + members);
    }

    @Override
    public ByteString elementPrefix(FieldDescriptor field, long size) {
        return ByteString.EMPTY;
    }

    @Override
    public ByteString separator() {
        return COMMA;
    }

    @Override
    public ByteString elements(Part part) {
        return part.json(message -> {
            String text = print(message);
            // What precedes the bracket is a field's name, which is ASCII.
            int first = text.indexOf('[') + 1;
            ByteString bytes = ByteString.copyFromUtf8(text);
            return first == 0 ? ByteString.EMPTY : bytes.substring(first, bytes.size() - "]}".length());
        });
    }

    // The values, their base64, the growing text, and its bytes.
    @Override
    public int peakFactor() {
        return 6;
    }

    private static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot print " + message.getClass(), e);
        }
    }
}
