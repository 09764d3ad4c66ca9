package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.api.Outline;
import java.nio.ByteBuffer;

/// One version of a key, without its value.
///
/// @param sub the position of its put among the changes of revision `mod`
/// @param number counts from 1 since the key was created
record Version(ByteString key, long create, long mod, int sub, long number, long lease, int valueBytes) {
    /// The stored size, without the key.
    static final int BYTES = 40;

    /// What a version or a deletion counts against the quota, besides its key and value.
    static final int OVERHEAD = 64;

    private static final int HEAP_OVERHEAD = 160;

    static Version read(ByteString key, byte[] row) {
        return read(key, ByteBuffer.wrap(row));
    }

    static Version read(ByteString key, ByteBuffer row) {
        return new Version(key, row.getLong(), row.getLong(), row.getInt(), row.getLong(), row.getLong(), row.getInt());
    }

    byte[] row() {
        return putRow(ByteBuffer.allocate(BYTES)).array();
    }

    ByteBuffer putRow(ByteBuffer to) {
        return to.putLong(create)
                .putLong(mod)
                .putInt(sub)
                .putLong(number)
                .putLong(lease)
                .putInt(valueBytes);
    }

    long logicalBytes() {
        return (long) OVERHEAD + key.size() + valueBytes;
    }

    /// The heap that it takes in a response or an event.
    long heapBytes(boolean withValue) {
        return heapBytes(key) + (withValue ? valueBytes : 0);
    }

    static long heapBytes(ByteString key) {
        return (long) HEAP_OVERHEAD + key.size();
    }

    /// The serialized size of its `KeyValue`.
    int encodedBytes(boolean withValue) {
        int bytes = with(ByteString.EMPTY).getSerializedSize();
        return withValue && valueBytes > 0
                ? bytes + (int) Outline.elementBytes(KeyValue.VALUE_FIELD_NUMBER, valueBytes)
                : bytes;
    }

    KeyValue with(ByteString value) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setCreateRevision(create)
                .setModRevision(mod)
                .setVersion(number)
                .setValue(value)
                .setLease(lease)
                .build();
    }
}
