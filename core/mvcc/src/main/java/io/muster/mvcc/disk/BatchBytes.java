package io.muster.mvcc.disk;

import com.google.protobuf.CodedOutputStream;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.io.IOException;
import java.util.List;
import java.util.function.ToIntFunction;
import org.rocksdb.WriteBatch;

/// Serializes mutations as a RocksDB write batch, which saves a native call and two copies for each row. The format is
/// that of RocksDB's WAL records, so it is stable.
final class BatchBytes {
    // A sequence number, which RocksDB assigns, and the number of rows.
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte DELETE = 4;
    private static final byte PUT = 5;
    // A record that RocksDB skips: its tag, and its length in three bytes.
    private static final byte LOG_DATA = 3;
    private static final int LOG_DATA_BYTES = 4;
    private static final int REUSED_BITS_MAX = 15;

    private final ToIntFunction<Table> familyId;
    // By the logarithm of their size. RocksDB takes only whole arrays, so a batch is padded.
    private final byte[][] reused = new byte[REUSED_BITS_MAX + 1][0];

    /// @param familyId gives the ID of a table's column family
    BatchBytes(ToIntFunction<Table> familyId) {
        this.familyId = familyId;
    }

    /// A native copy of the mutations, which the caller must close.
    synchronized WriteBatch toBatch(List<Mutation> mutations) {
        int size = size(mutations);
        int bits = Long.SIZE - Long.numberOfLeadingZeros(size + LOG_DATA_BYTES - 1L);
        if (bits > REUSED_BITS_MAX) {
            return new WriteBatch(write(mutations, new byte[size]));
        }
        if (reused[bits].length == 0) {
            reused[bits] = new byte[1 << bits];
        }
        byte[] bytes = reused[bits];
        int padding = bytes.length - size - LOG_DATA_BYTES;
        bytes[size] = LOG_DATA;
        bytes[size + 1] = (byte) (padding | 0x80);
        bytes[size + 2] = (byte) (padding >> 7 | 0x80);
        bytes[size + 3] = (byte) (padding >> 14);
        return new WriteBatch(write(mutations, bytes));
    }

    private byte[] write(List<Mutation> mutations, byte[] bytes) {
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeFixed64NoTag(0);
            out.writeFixed32NoTag(mutations.size());
            for (Mutation mutation : mutations) {
                byte[] value = mutation.value();
                out.write(value == null ? DELETE : PUT);
                out.writeUInt32NoTag(familyId.applyAsInt(mutation.table()));
                out.writeByteArrayNoTag(mutation.key());
                if (value != null) {
                    out.writeByteArrayNoTag(value);
                }
            }
        } catch (IOException e) {
            throw new AssertionError("the batch is larger than its computed size", e);
        }
        return bytes;
    }

    private int size(List<Mutation> mutations) {
        long size = HEADER_BYTES;
        for (Mutation mutation : mutations) {
            byte[] value = mutation.value();
            size += Byte.BYTES + CodedOutputStream.computeUInt32SizeNoTag(familyId.applyAsInt(mutation.table()));
            size += CodedOutputStream.computeByteArraySizeNoTag(mutation.key());
            size += value == null ? 0 : CodedOutputStream.computeByteArraySizeNoTag(value);
        }
        return Math.toIntExact(size);
    }
}
