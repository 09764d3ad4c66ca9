package io.muster.storage;

import io.muster.storage.Snapshot.Damaged;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The beginning of a snapshot file, big-endian: magic, format, cluster id, index, term, members, length of
/// the payload, CRC32C of all these.
///
/// Format 1 has 32 bits for the length and for each of the two member counts. Format 2 has 64 bits for the length
/// and 16 for each count, so both are equally long, and the format can be chosen after the payload is written.
/// Format 2 is written only when the length needs it, so that earlier releases can read all other snapshots.
///
/// @param payloadLength the size of the following state in bytes
record SnapshotHeader(SnapshotMeta meta, long payloadLength) {
    static final int LARGEST = 1 << 16;

    private static final long MAGIC = 0x4d75_7374_6572_5321L; // "MusterS!"
    private static final int NARROW = 1;
    private static final int WIDE = 2;
    private static final int SMALLEST = 72;

    /// The size of the header in bytes.
    static int length(SnapshotMeta.Group group) {
        return 60 + 8 * (group.members().size() + group.voters().size());
    }

    ByteBuffer encode(long clusterId) {
        SnapshotMeta.Group group = meta.group();
        boolean wide = payloadLength > Integer.MAX_VALUE;
        ByteBuffer header = ByteBuffer.allocate(length(group))
                .putLong(MAGIC)
                .putInt(wide ? WIDE : NARROW)
                .putLong(clusterId)
                .putLong(meta.index())
                .putLong(meta.term())
                .putLong(group.sinceIndex());
        if (wide) {
            header.putShort((short) group.members().size())
                    .putShort((short) group.voters().size());
        } else {
            header.putInt(group.members().size()).putInt(group.voters().size());
        }
        group.members().forEach(header::putLong);
        group.voters().forEach(header::putLong);
        if (wide) {
            header.putLong(payloadLength);
        } else {
            header.putInt((int) payloadLength);
        }
        return header.putInt(checksum(header.slice(0, header.position()))).flip();
    }

    /// Reads a header, and leaves the position of `bytes` after it.
    ///
    /// @throws Damaged with the fault of the file
    static SnapshotHeader decode(ByteBuffer bytes, long clusterId) throws Damaged {
        if (bytes.limit() < SMALLEST || bytes.getLong() != MAGIC) {
            throw new Damaged("is not a snapshot");
        }
        int format = bytes.getInt();
        boolean wide = format == WIDE;
        if (format != NARROW && !wide) {
            throw new Damaged("has a format that this release does not read");
        }
        if (bytes.getLong() != clusterId) {
            throw new Damaged("belongs to another cluster");
        }
        long index = bytes.getLong();
        long term = bytes.getLong();
        long sinceIndex = bytes.getLong();
        int members = wide ? bytes.getShort() : bytes.getInt();
        int voters = wide ? bytes.getShort() : bytes.getInt();
        if (members < 0 || voters < 0 || ((long) members + voters) * 8 + (wide ? 12 : 8) > bytes.remaining()) {
            throw new Damaged("is damaged at offset " + bytes.position());
        }
        SnapshotMeta.Group group = new SnapshotMeta.Group(sinceIndex, ids(bytes, members), ids(bytes, voters));
        long payloadLength = wide ? bytes.getLong() : bytes.getInt();
        int checked = bytes.position();
        if (bytes.getInt() != checksum(bytes.slice(0, checked))) {
            throw new Damaged("is damaged in its first " + checked + " bytes");
        }
        return new SnapshotHeader(new SnapshotMeta(index, term, group), payloadLength);
    }

    private static List<Long> ids(ByteBuffer from, int count) {
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(from.getLong());
        }
        return ids;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
