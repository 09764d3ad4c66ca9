package io.muster.common.bytes;

/// Bytes that can be written straight into the array that needs them. They never change.
public interface Encodable {
    int size();

    /// Writes [#size] bytes.
    void copyTo(byte[] target, int offset);

    /// The bytes in an array, which may be shared.
    default ByteSlice slice() {
        return new ByteSlice(toByteArray());
    }

    /// A copy.
    default byte[] toByteArray() {
        byte[] bytes = new byte[size()];
        copyTo(bytes, 0);
        return bytes;
    }
}
