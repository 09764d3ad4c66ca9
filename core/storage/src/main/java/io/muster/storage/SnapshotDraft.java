package io.muster.storage;

import io.muster.keyspace.wire.V3Header;
import io.muster.storage.Disk.OpenFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/// A snapshot that is being written. Its state arrives through this stream piece by piece, so it need not be
/// in memory as a whole. It counts only after [SnapshotDirectory#add]. For one thread at a time.
///
/// Until it is finished, the header's place holds the number of durable bytes and its complement, so that the
/// draft can be resumed, also after a crash.
public final class SnapshotDraft extends OutputStream {
    private static final int PIECE = 1 << 18;
    private static final int MARK = 16;

    private final SnapshotMeta meta;
    private final Disk disk;
    private final Path path;
    private final int start;
    private final OpenFile file;
    private final BlockChecksums sums;
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE);
    private long length;
    private long forced;
    private boolean closed;

    private SnapshotDraft(SnapshotMeta meta, Disk disk, Path path, OpenFile file, long length) throws IOException {
        this.meta = meta;
        this.disk = disk;
        this.path = path;
        this.start = SnapshotHeader.length(meta.group());
        this.file = file;
        this.sums = Snapshot.sums(file, start, length);
        this.length = length;
        this.forced = length;
    }

    /// An empty draft in a new file.
    static SnapshotDraft create(SnapshotMeta meta, Disk disk, Path path) throws IOException {
        return new SnapshotDraft(meta, disk, path, disk.create(path, 0), 0);
    }

    /// The draft in an existing file, with the bytes that are known to be durable.
    ///
    /// @param total the length of the complete state
    static SnapshotDraft resume(SnapshotMeta meta, Disk disk, Path path, long total) throws IOException {
        OpenFile file = disk.open(path);
        try {
            long present = file.size() - SnapshotHeader.length(meta.group());
            if (present > 0 && present <= total) {
                ByteBuffer mark = ByteBuffer.allocate(MARK);
                file.read(mark, 0);
                long durable = mark.getLong(0);
                if (durable == ~mark.getLong(8) && durable > 0 && durable <= present) {
                    return new SnapshotDraft(meta, disk, path, file, durable);
                }
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        file.close();
        return create(meta, disk, path);
    }

    /// The number of bytes of the state so far.
    public long length() {
        return length + piece.position();
    }

    /// The CRC32C of the bytes so far.
    public int checksum() {
        return sums.whole();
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
        Optional<V3Header> v3;
        try {
            v3 = Snapshot.readV3(file, start, length);
            file.write(ByteBuffer.allocate(4).putInt(sums.whole()).flip(), start + length);
            file.write(new SnapshotHeader(meta, length).encode(clusterId), 0);
            file.force();
        } catch (IOException e) {
            closeFile();
            throw OutOfSpace.orOther(e, disk, path, 0);
        }
        closeFile();
        return new Snapshot(meta, disk, named, start, length, sums, v3);
    }

    /// Deletes the unfinished file.
    public void discard() throws IOException {
        closeFile();
        try {
            disk.delete(path);
        } catch (NoSuchFileException e) {
            // a newer snapshot has replaced it
        }
    }

    /// Keeps the unfinished file for [Storage#resume]. Does nothing after the draft was saved or discarded.
    @Override
    public void close() throws IOException {
        if (!closed) {
            try {
                writePiece();
                force();
            } finally {
                closeFile();
            }
        }
    }

    private void closeFile() throws IOException {
        if (!closed) {
            closed = true;
            file.close();
        }
    }

    // The mark is written after the bytes are durable, so it is valid whenever it reaches the disk.
    private void force() throws IOException {
        file.force();
        forced = length;
        file.write(ByteBuffer.allocate(MARK).putLong(forced).putLong(~forced).flip(), 0);
    }

    private void writePiece() throws IOException {
        int size = piece.flip().remaining();
        try {
            file.write(piece, start + length);
            length += size;
            if (length - forced > disk.unforcedMax()) {
                force();
            }
        } catch (IOException e) {
            // the file is in an unknown state, so close() must not add to it
            closeFile();
            throw OutOfSpace.orOther(e, disk, path, size);
        }
        piece.clear();
    }
}
