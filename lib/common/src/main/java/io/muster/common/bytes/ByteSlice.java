package io.muster.common.bytes;

import java.nio.ByteBuffer;

/// A part of an array. It keeps the whole array in memory, and is equal to any slice with the same bytes.
@SuppressWarnings("ArrayRecordComponent") // sharing the array is its purpose
public record ByteSlice(byte[] array, int offset, int size) implements Encodable {
    public ByteSlice(byte[] array) {
        this(array, 0, array.length);
    }

    @Override
    public void copyTo(byte[] target, int targetOffset) {
        System.arraycopy(array, offset, target, targetOffset, size);
    }

    @Override
    public ByteSlice slice() {
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ByteSlice slice && buffer().equals(slice.buffer());
    }

    @Override
    public int hashCode() {
        return buffer().hashCode();
    }

    private ByteBuffer buffer() {
        return ByteBuffer.wrap(array, offset, size);
    }
}
