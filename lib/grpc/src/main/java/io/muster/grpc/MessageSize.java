package io.muster.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;

/// Estimates the heap of a response that waits for its client. With many short keys, that is several times its
/// encoded size.
public final class MessageSize {
    private static final int OBJECT_BYTES = 80;

    // Most messages are this small, and counting their objects would slow them down.
    private static final int SMALL_BYTES = 512;

    private MessageSize() {}

    public static long heapBytes(MessageLite message) {
        long encoded = message.getSerializedSize();
        return encoded > SMALL_BYTES && message instanceof Message full
                ? encoded + OBJECT_BYTES * countNested(full)
                : encoded;
    }

    private static long countNested(Message message) {
        long count = 0;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            if (field.isRepeated()) {
                for (int i = message.getRepeatedFieldCount(field) - 1; i >= 0; i--) {
                    count += 1 + countNested((Message) message.getRepeatedField(field, i));
                }
            } else if (message.hasField(field)) {
                count += 1 + countNested((Message) message.getField(field));
            }
        }
        return count;
    }
}
