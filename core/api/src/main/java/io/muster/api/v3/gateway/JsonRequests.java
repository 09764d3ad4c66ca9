package io.muster.api.v3.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.common.admission.Base64Literal;
import io.muster.grpc.Refusal;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The messages in a request body, one JSON object after the other.
///
/// protobuf's `JsonFormat.Parser` does not fit: to ignore unknown fields it must also ignore unknown enum names, which
/// would turn a misspelled comparison into another one. It also reads a single object, and rejects two fields of a
/// oneof, which etcd accepts.
final class JsonRequests {
    // The limit of protobuf's binary parser, and so of gRPC.
    private static final int DEPTH_MAX = 100;
    private static final int SHOWN_CHARS = 60;
    // For names and numbers, whose text takes several times their size. Keys and values have no limit here.
    private static final int TEXT_CHARS_MAX = 4 << 20;

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(TEXT_CHARS_MAX)
                    .build())
            .build();

    private final byte[] body;
    private final JsonParser json;
    private final int messageBytes;

    /// @param messageBytes the largest message
    JsonRequests(byte[] body, int messageBytes) throws IOException {
        this.body = body;
        this.json = JSON.createParser(body);
        this.messageBytes = messageBytes;
    }

    /// The next message; null at the end of the body.
    @SuppressWarnings("unchecked") // a builder builds the type of its message
    <Q extends Message> @Nullable Result<Q> next(Q type) {
        try {
            if (json.nextToken() == null) {
                return null;
            }
            Q message = json.hasToken(JsonToken.VALUE_NULL) ? type : (Q) object(type.newBuilderForType(), 0);
            if (message.getSerializedSize() > messageBytes) {
                String text = Refusal.tooLarge(message.getSerializedSize(), messageBytes)
                        .text();
                return new V3Error(V3Error.Code.RESOURCE_EXHAUSTED, text).result();
            }
            return Result.of(message);
        } catch (JsonEOFException _) {
            return invalid("unexpected EOF");
        } catch (JsonProcessingException e) {
            return invalid("invalid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            return invalid(String.valueOf(e.getMessage()));
        }
    }

    private static <Q> Result<Q> invalid(String text) {
        return new V3Error(V3Error.Code.INVALID_ARGUMENT, text).result();
    }

    private Message object(Message.Builder message, int depth) throws IOException {
        if (!json.hasToken(JsonToken.START_OBJECT)) {
            throw mismatch(message.getDescriptorForType().getName(), "an object");
        }
        if (depth > DEPTH_MAX) {
            throw new IOException("the request has more than " + DEPTH_MAX + " levels of objects");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            FieldDescriptor field = field(message, json.currentName());
            if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
                json.skipChildren();
            } else if (!field.isRepeated()) {
                message.setField(field, value(message, field, depth));
            } else if (json.hasToken(JsonToken.START_ARRAY)) {
                message.clearField(field);
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    message.addRepeatedField(field, value(message, field, depth));
                }
            } else {
                throw mismatch(field.getName(), "an array");
            }
        }
        return message.build();
    }

    private static @Nullable FieldDescriptor field(Message.Builder message, String name) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) throws IOException {
        return switch (field.getJavaType()) {
            case MESSAGE -> object(parent.newBuilderForField(field), depth + 1);
            case STRING -> text(field);
            case BYTE_STRING -> json.hasToken(JsonToken.START_ARRAY) ? byteArray(field) : base64(field);
            case LONG -> integer(field);
            case ENUM -> constant(field);
            case BOOLEAN -> {
                if (!json.currentToken().isBoolean()) {
                    throw mismatch(field.getName(), "true or false");
                }
                yield json.getBooleanValue();
            }
            case INT, FLOAT, DOUBLE -> throw new IllegalStateException("no request has a field like " + field);
        };
    }

    private String text(FieldDescriptor field) throws IOException {
        if (!json.hasToken(JsonToken.VALUE_STRING)) {
            throw mismatch(field.getName(), "a string");
        }
        return json.getText();
    }

    private long integer(FieldDescriptor field) throws IOException {
        try {
            return field.getType() == FieldDescriptor.Type.UINT64
                    ? Long.parseUnsignedLong(json.getText())
                    : Long.parseLong(json.getText());
        } catch (NumberFormatException _) {
            throw mismatch(field.getName(), "a 64-bit integer");
        }
    }

    private EnumValueDescriptor constant(FieldDescriptor field) throws IOException {
        if (json.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return field.getEnumType().findValueByNumberCreatingIfUnknown(json.getIntValue());
        }
        EnumValueDescriptor constant = field.getEnumType().findValueByName(json.getText());
        if (constant == null) {
            throw mismatch(
                    field.getName(),
                    "one of "
                            + field.getEnumType().getValues().stream()
                                    .map(EnumValueDescriptor::getName)
                                    .toList());
        }
        return constant;
    }

    // Go also reads bytes from an array of numbers.
    private ByteString byteArray(FieldDescriptor field) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (!json.hasToken(JsonToken.VALUE_NUMBER_INT) || json.getIntValue() >>> 8 != 0) {
                throw mismatch(field.getName(), "a string in base64");
            }
            bytes.write(json.getIntValue());
        }
        return bytes.toByteString();
    }

    private ByteString base64(FieldDescriptor field) throws IOException {
        // The parser skips a string whose text it was not asked for.
        ByteBuffer bytes = json.hasToken(JsonToken.VALUE_STRING)
                ? Base64Literal.read(body, json.currentTokenLocation().getByteOffset())
                : null;
        return UnsafeByteOperations.unsafeWrap(bytes != null ? bytes : Base64Literal.of(text(field)));
    }

    private IOException mismatch(String name, String expected) throws IOException {
        String found = json.getText();
        String shown = found.length() > SHOWN_CHARS ? found.substring(0, SHOWN_CHARS) + "..." : found;
        return new IOException("invalid value '" + shown + "' for " + name + ": expected " + expected);
    }
}
