package io.muster.keyspace.server.log;

import io.muster.keyspace.server.log.Disk.OpenFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A snapshot that is being written. Its state arrives through this stream piece by piece, so it need not be
/// in memory as a whole. It counts only after [SnapshotDirectory#add].
public final class SnapshotDraft extends OutputStream {
    private static final int PIECE = 1 << 18;

    private final SnapshotMeta meta;
    private final Disk disk;
    private final Path path;
    private final int start;
    private final OpenFile file;
    private final BlockChecksums sums = new BlockChecksums();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE);
    private long length;
    private long forced;

    SnapshotDraft(SnapshotMeta meta, Disk disk, Path path) throws IOException {
        this.meta = meta;
        this.disk = disk;
        this.path = path;
        this.start = SnapshotHeader.length(meta.group());
        this.file = disk.create(path, 0);
    }

    SnapshotMeta meta() {
        return meta;
    }

    Path path() {
        return path;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        sums.update(bytes, offset, count);
        int done = 0;
        while (done < count) {
            int now = Math.min(count - done, piece.remaining());
            piece.put(bytes, offset + done, now);
            done += now;
            if (!piece.hasRemaining()) {
                writePiece();
            }
        }
    }

    /// Completes the file and makes it durable, but does not rename it.
    ///
    /// @param named the path of the file after it is renamed
    Snapshot finish(Path named, long clusterId) throws IOException {
        writePiece();
        try {
            file.write(ByteBuffer.allocate(4).putInt(sums.whole()).flip(), start + length);
            file.write(new SnapshotHeader(meta, Math.toIntExact(length)).encode(clusterId), 0);
            file.force();
        } catch (IOException e) {
            throw OutOfSpace.orOther(e, disk, path, 0);
        }
        file.close();
        return new Snapshot(meta, disk, named, start, (int) length, sums);
    }

    /// Deletes the unfinished file.
    public void discard() throws IOException {
        file.close();
        disk.delete(path);
    }

    private void writePiece() throws IOException {
        int size = piece.flip().remaining();
        try {
            file.write(piece, start + length);
            length += size;
            if (length - forced > disk.unforcedMax()) {
                file.force();
                forced = length;
            }
        } catch (IOException e) {
            throw OutOfSpace.orOther(e, disk, path, size);
        }
        piece.clear();
    }
}
