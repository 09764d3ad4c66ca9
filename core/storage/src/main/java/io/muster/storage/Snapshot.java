package io.muster.storage;

import io.muster.common.os.Reason;
import io.muster.keyspace.wire.V3Header;
import io.muster.storage.Disk.OpenFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongConsumer;

/// A durable snapshot of the state after the entries up to its index.
///
/// File layout: [SnapshotHeader]; payload; CRC32C of the payload.
public final class Snapshot {
    // A whole number of blocks. The JDK copies reads and writes through a buffer as large as the piece.
    private static final int PIECE = 4 * BlockChecksums.BLOCK;

    private final SnapshotMeta meta;
    private final Disk disk;
    private final Path path;
    private final int payloadStart;
    private final long payloadLength;
    private final BlockChecksums sums;
    private final Optional<V3Header> v3;

    /// @param sums the checksums of the payload when it was written, or when it was checked
    Snapshot(
            SnapshotMeta meta,
            Disk disk,
            Path path,
            int payloadStart,
            long payloadLength,
            BlockChecksums sums,
            Optional<V3Header> v3) {
        this.v3 = v3;
        this.meta = meta;
        this.disk = disk;
        this.path = path;
        this.payloadStart = payloadStart;
        this.payloadLength = payloadLength;
        this.sums = sums;
    }

    /// The snapshot's place in the log.
    public SnapshotMeta meta() {
        return meta;
    }

    Path path() {
        return path;
    }

    /// The size of the state in bytes.
    public long length() {
        return payloadLength;
    }

    /// What the state says of the v3 store; empty when that is not in use.
    public Optional<V3Header> v3() {
        return v3;
    }

    /// Whether this is the whole state, which another member can load. Otherwise the v3 store is outside of it.
    public boolean isWhole() {
        return v3.map(header -> header.copy() != null).orElse(true);
    }

    /// The size of the part of the state that a member keeps on the heap.
    public long v2Bytes() {
        return v3.map(header -> header.v2Bytes(payloadLength)).orElse(payloadLength);
    }

    /// The CRC32C of the state.
    public int checksum() {
        return sums.whole();
    }

    /// Reads part of the state.
    ///
    /// @throws DamagedSnapshot when it differs from what was written
    public byte[] read(long offset, int length) throws IOException {
        long from = offset - offset % BlockChecksums.BLOCK;
        long end = (offset + length + BlockChecksums.BLOCK - 1) / BlockChecksums.BLOCK * BlockChecksums.BLOCK;
        byte[] blocks = new byte[Math.toIntExact(Math.min(end, payloadLength) - from)];
        try (OpenFile file = openFile()) {
            readBlocks(file, from, blocks, blocks.length);
        }
        int skipped = (int) (offset - from);
        return Arrays.copyOfRange(blocks, skipped, skipped + length);
    }

    /// The whole state, from its beginning. For one thread, which must close it. Reads fail with
    /// [DamagedSnapshot] where the content differs from what was written.
    public InputStream open() throws IOException {
        OpenFile file = openFile();
        return new InputStream() {
            private final byte[] piece = new byte[(int) Math.min(PIECE, payloadLength)];
            private long pieceStart;
            private long pieceEnd;
            private long at;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (length == 0 || at == payloadLength) {
                    return length == 0 ? 0 : -1;
                }
                if (at == pieceEnd) {
                    int size = (int) Math.min(PIECE, payloadLength - at);
                    readBlocks(file, at, piece, size);
                    pieceStart = at;
                    pieceEnd = at + size;
                }
                int count = (int) Math.min(length, pieceEnd - at);
                System.arraycopy(piece, (int) (at - pieceStart), into, offset, count);
                at += count;
                return count;
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    private OpenFile openFile() throws IOException {
        try {
            return disk.open(path);
        } catch (NoSuchFileException e) {
            throw new DamagedSnapshot(path, "is missing", e);
        }
    }

    // A disk that has lost data either fails to read it or, worse, returns wrong data.
    private void readBlocks(OpenFile file, long from, byte[] into, int count) throws IOException {
        try {
            file.read(ByteBuffer.wrap(into, 0, count), payloadStart + from);
        } catch (IOException e) {
            throw new DamagedSnapshot(path, "cannot be read: " + Reason.of(e), e);
        }
        long different = sums.firstDifference(from, into, count);
        if (different >= 0) {
            throw new DamagedSnapshot(path, "is damaged after offset " + (payloadStart + different), null);
        }
    }

    /// Opens a snapshot and checks every byte of it.
    ///
    /// @throws Damaged with the fault of the file
    static Snapshot open(Disk disk, Path path, long clusterId) throws IOException, Damaged {
        return open(disk, path, clusterId, _ -> {});
    }

    /// The same, and reports the size of each piece that was read.
    static Snapshot open(Disk disk, Path path, long clusterId, LongConsumer afterBytes) throws IOException, Damaged {
        try (OpenFile file = disk.open(path)) {
            long size = file.size();
            ByteBuffer begin = ByteBuffer.allocate((int) Math.min(size, SnapshotHeader.LARGEST));
            file.read(begin, 0);
            SnapshotHeader header = SnapshotHeader.decode(begin.flip(), clusterId);
            int start = begin.position();
            long length = header.payloadLength();
            if (size != start + length + 4) {
                throw new Damaged("has " + size + " bytes instead of " + (start + length + 4));
            }
            ByteBuffer trailer = ByteBuffer.allocate(4);
            file.read(trailer, start + length);
            BlockChecksums sums = sums(file, start, length, afterBytes);
            if (trailer.getInt(0) != sums.whole()) {
                throw new Damaged("is damaged after offset " + start);
            }
            return new Snapshot(header.meta(), disk, path, start, length, sums, readV3(file, start, length));
        } catch (FileSystemException | ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            // A disk reports a lost sector as an I/O error.
            throw new Damaged("cannot be read: " + Reason.of(e));
        }
    }

    /// The fault of a snapshot file that cannot be trusted.
    static final class Damaged extends Exception {
        private static final long serialVersionUID = 1L;

        Damaged(String message) {
            super(message);
        }
    }

    static Optional<V3Header> readV3(OpenFile file, int start, long length) throws IOException {
        byte[] beginning = new byte[(int) Math.min(V3Header.LENGTH, length)];
        file.read(ByteBuffer.wrap(beginning), start);
        return V3Header.decode(beginning);
    }

    /// Reads a payload to compute its checksums.
    static BlockChecksums sums(OpenFile file, int start, long length) throws IOException {
        return sums(file, start, length, _ -> {});
    }

    private static BlockChecksums sums(OpenFile file, int start, long length, LongConsumer afterBytes)
            throws IOException {
        BlockChecksums sums = new BlockChecksums();
        byte[] piece = new byte[(int) Math.min(PIECE, length)];
        for (long at = 0; at < length; at += PIECE) {
            int size = (int) Math.min(PIECE, length - at);
            file.read(ByteBuffer.wrap(piece, 0, size), start + at);
            sums.update(piece, 0, size);
            afterBytes.accept(size);
        }
        return sums;
    }
}
