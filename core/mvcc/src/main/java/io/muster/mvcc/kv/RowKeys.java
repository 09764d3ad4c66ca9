package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The row keys of the tables. `LATEST` uses the key itself.
final class RowKeys {
    private static final int POSITION_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TERMINATOR_BYTES = 2;

    private RowKeys() {}

    /// In `REVISIONS`.
    static byte[] change(long revision, int sub) {
        return ByteBuffer.allocate(POSITION_BYTES).putLong(revision).putInt(sub).array();
    }

    /// In `VALUES`. New rows come last, so merges need not rewrite the old ones.
    static byte[] value(Version version) {
        return change(version.mod(), version.sub());
    }

    /// In `VERSIONS`: the key, then the position of the change that ended the version. A zero byte of the key becomes
    /// `00 ff` and `00 00` ends the key, so that the rows are in the order of their keys.
    static byte[] version(ByteString key, long endRevision, int endSub) {
        byte[] bytes = key.toByteArray();
        int zeros = 0;
        for (byte b : bytes) {
            zeros += b == 0 ? 1 : 0;
        }
        ByteBuffer row = ByteBuffer.allocate(bytes.length + zeros + TERMINATOR_BYTES + POSITION_BYTES);
        for (byte b : bytes) {
            row.put(b);
            if (b == 0) {
                row.put((byte) 0xff);
            }
        }
        return row.putShort((short) 0).putLong(endRevision).putInt(endSub).array();
    }

    static ByteString keyOf(byte[] versionRow) {
        byte[] key = new byte[versionRow.length - TERMINATOR_BYTES - POSITION_BYTES];
        int length = 0;
        for (int i = 0; i < key.length; i += versionRow[i] == 0 ? 2 : 1) {
            key[length++] = versionRow[i];
        }
        return ByteString.copyFrom(key, 0, length);
    }

    static long endOf(byte[] versionRow) {
        return ByteBuffer.wrap(versionRow).getLong(versionRow.length - POSITION_BYTES);
    }

    static int endSubOf(byte[] versionRow) {
        return ByteBuffer.wrap(versionRow).getInt(versionRow.length - Integer.BYTES);
    }

    /// The first row of the same key that could have ended at a position.
    static byte[] withEnd(byte[] versionRow, long endRevision, int endSub) {
        return ByteBuffer.wrap(Arrays.copyOf(versionRow, versionRow.length))
                .position(versionRow.length - POSITION_BYTES)
                .putLong(endRevision)
                .putInt(endSub)
                .array();
    }
}
