package io.muster.mvcc.disk;

import com.google.protobuf.CodedOutputStream;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.io.IOException;
import java.util.List;
import java.util.function.ToIntFunction;

/// Serializes mutations as a RocksDB write batch, which saves a native call and two copies for each row. The format is
/// that of RocksDB's WAL records, so it is stable.
final class BatchBytes {
    // A sequence number, which RocksDB assigns, and the number of rows.
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte DELETE = 4;
    private static final byte PUT = 5;

    private BatchBytes() {}

    /// @param familyId gives the ID of a table's column family
    static byte[] of(List<Mutation> mutations, ToIntFunction<Table> familyId) {
        byte[] bytes = new byte[size(mutations, familyId)];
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

    private static int size(List<Mutation> mutations, ToIntFunction<Table> familyId) {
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
