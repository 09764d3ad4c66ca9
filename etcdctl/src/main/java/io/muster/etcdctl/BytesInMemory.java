package io.muster.etcdctl;

import io.muster.keyspace.wire.SnapshotFile;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/// A snapshot that is not in a regular file. It is kept in pieces, because an array holds at most 2 GiB.
final class BytesInMemory extends OutputStream implements SnapshotFile.Bytes {
    private static final int PIECE = 1 << 16;

    private final List<byte[]> pieces = new ArrayList<>();
    private long length;

    /// Drops the bytes so far.
    BytesInMemory emptied() {
        pieces.clear();
        length = 0;
        return this;
    }

    @Override
    public void write(int octet) {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        int done = 0;
        while (done < count) {
            int at = (int) (length % PIECE);
            if (at == 0) {
                pieces.add(new byte[PIECE]);
            }
            int now = Math.min(count - done, PIECE - at);
            System.arraycopy(bytes, offset + done, pieces.getLast(), at, now);
            done += now;
            length += now;
        }
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public int read(long position, byte[] into, int offset, int room) {
        int at = (int) (position % PIECE);
        int count = Math.min(room, PIECE - at);
        System.arraycopy(pieces.get((int) (position / PIECE)), at, into, offset, count);
        return count;
    }
}
