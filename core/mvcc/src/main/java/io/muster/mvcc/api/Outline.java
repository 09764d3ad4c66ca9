package io.muster.mvcc.api;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/// A response of a known size, of which one field may be shared with other responses, or may still be on disk. A
/// `field` is that field's number.
public sealed interface Outline<A extends Message> {
    /// About the heap of one outline with its head and position.
    int NODE_BYTES = 320;

    /// The response without that field.
    A head();

    Outline<A> withHead(A other);

    /// The size of the whole response in protobuf's encoding.
    long size();

    /// About the heap that only this outline keeps alive.
    long heapBytes();

    /// Builds the whole response, which may wait for the disk. Only for responses that are known to be small.
    A whole();

    /// A response that is complete.
    record Whole<A extends Message>(A head) implements Outline<A> {
        @Override
        public Outline<A> withHead(A other) {
            return new Whole<>(other);
        }

        @Override
        public long size() {
            return head.getSerializedSize();
        }

        @Override
        public long heapBytes() {
            return NODE_BYTES + size();
        }

        @Override
        public A whole() {
            return head;
        }
    }

    /// A response whose repeated field is in memory. The part's owner accounts for that memory.
    record Shared<A extends Message>(A head, int field, Part part) implements Outline<A> {
        @Override
        public Outline<A> withHead(A other) {
            return new Shared<>(other, field, part);
        }

        @Override
        public long size() {
            return (long) head.getSerializedSize() + part.message().getSerializedSize();
        }

        @Override
        public long heapBytes() {
            return NODE_BYTES;
        }

        @Override
        public A whole() {
            return build(head, head.toBuilder().mergeFrom(part.message()));
        }
    }

    /// A response whose field is read while it is sent.
    ///
    /// @param fieldBytes the exact size of all parts in protobuf's encoding; above 0
    record Listed<A extends Message>(A head, int field, long fieldBytes, Parts parts) implements Outline<A> {
        @Override
        public Outline<A> withHead(A other) {
            return new Listed<>(other, field, fieldBytes, parts);
        }

        @Override
        public long size() {
            return head.getSerializedSize() + fieldBytes;
        }

        @Override
        public long heapBytes() {
            return NODE_BYTES + parts.heapBytes();
        }

        @Override
        public A whole() {
            Message.Builder whole = head.toBuilder();
            for (Parts rest = parts; rest != null; ) {
                if (!(rest.read(ResponseMemory.UNLIMITED) instanceof Result.Ok<Parts.Next>(Parts.Next next))) {
                    throw new IllegalStateException("cannot read a part of " + head.getClass());
                }
                for (Object elements : next.part().message().getAllFields().values()) {
                    ((List<?>) elements).forEach(element -> add(whole, field, element));
                }
                rest = next.rest();
            }
            return build(head, whole);
        }
    }

    /// A response whose field holds other outlines: one, or any number if it is repeated.
    record Nested<A extends Message>(A head, int field, List<? extends Outline<?>> children) implements Outline<A> {
        @Override
        public Outline<A> withHead(A other) {
            return new Nested<>(other, field, children);
        }

        @Override
        public long size() {
            long size = head.getSerializedSize();
            for (Outline<?> child : children) {
                size += elementBytes(field, child.size());
            }
            return size;
        }

        @Override
        public long heapBytes() {
            long bytes = NODE_BYTES / 4;
            for (Outline<?> child : children) {
                bytes += child.heapBytes();
            }
            return bytes;
        }

        @Override
        public A whole() {
            Message.Builder whole = head.toBuilder();
            children.forEach(child -> add(whole, field, child.whole()));
            return build(head, whole);
        }
    }

    /// A [Listed], or the head alone if the field is empty.
    static <A extends Message> Outline<A> listed(A head, int field, long fieldBytes, Parts parts) {
        return fieldBytes == 0 ? new Whole<>(head) : new Listed<>(head, field, fieldBytes, parts);
    }

    /// The encoded size of a message or a byte string as an element of a field, with its tag and length.
    static long elementBytes(int field, long size) {
        return CodedOutputStream.computeTagSize(field) + size + CodedOutputStream.computeUInt64SizeNoTag(size);
    }

    private static void add(Message.Builder message, int number, Object element) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(number);
        if (field.isRepeated()) {
            message.addRepeatedField(field, element);
        } else {
            message.setField(field, element);
        }
    }

    @SuppressWarnings("unchecked") // a message's builder builds its type
    private static <A extends Message> A build(A type, Message.Builder builder) {
        return (A) type.getClass().cast(builder.build());
    }
}
