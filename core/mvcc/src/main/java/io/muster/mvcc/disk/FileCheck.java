package io.muster.mvcc.disk;

import io.muster.mvcc.backend.DamagedStoreException;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.rocksdb.CompressionType;

/// Reads one of RocksDB's files from start to end, in reported pieces. RocksDB's Java API checks blob files and the
/// MANIFEST only as a part of other work, so their checksums are compared here.
final class FileCheck implements AutoCloseable {
    static final int BLOB_MAGIC = 0x00248f37;
    static final int BLOB_HEADER_BYTES = 30;
    static final int BLOB_RECORD_HEADER_BYTES = 32;
    static final int BLOB_FOOTER_BYTES = 32;

    private static final int MANIFEST_BLOCK_BYTES = 32 << 10;
    private static final int MANIFEST_HEADER_BYTES = 7;
    private static final int PIECE_BYTES = 1 << 20;

    private final Path file;
    private final long size;
    private final InputStream in;
    private final LongConsumer afterBytes;
    private final byte[] buffer = new byte[64 << 10];
    private long position;
    private long reported;

    FileCheck(Path file, LongConsumer afterBytes) throws IOException {
        this.file = file;
        this.afterBytes = afterBytes;
        this.size = Files.size(file);
        this.in = new BufferedInputStream(Files.newInputStream(file), buffer.length);
    }

    /// Only reads, which leaves the file in the page cache for RocksDB's own check.
    void table(long expectedSize) throws IOException {
        if (size != expectedSize) {
            throw damaged("has " + size + " bytes instead of " + expectedSize);
        }
        read(size, new CRC32C());
        report();
    }

    void blobs(int familyId) throws IOException {
        if (!read(BLOB_HEADER_BYTES).equals(blobHeader(familyId))) {
            throw mismatch(0);
        }
        long records = 0;
        for (; position < size - BLOB_FOOTER_BYTES; records++) {
            long start = position;
            // key length, value length, expiration, checksum of these, checksum of key and value
            ByteBuffer record = read(BLOB_RECORD_HEADER_BYTES);
            if (checksum(record, 24) != record.getInt(24)) {
                throw mismatch(start);
            }
            CRC32C content = new CRC32C();
            read(record.getLong(0) + record.getLong(8), content);
            if (masked(content) != record.getInt(28)) {
                throw mismatch(start);
            }
        }
        ByteBuffer footer = read(BLOB_FOOTER_BYTES);
        if (footer.getInt(0) != BLOB_MAGIC
                || footer.getLong(4) != records
                || checksum(footer, 28) != footer.getInt(28)) {
            throw mismatch(position - BLOB_FOOTER_BYTES);
        }
        report();
    }

    /// @param durableBytes the part that is known to be complete. What follows may end in an unfinished write.
    void manifest(long durableBytes) throws IOException {
        long end = durableBytes > 0 ? durableBytes : size;
        while (end - position >= MANIFEST_HEADER_BYTES) {
            int rest = (int) (MANIFEST_BLOCK_BYTES - position % MANIFEST_BLOCK_BYTES);
            if (rest < MANIFEST_HEADER_BYTES) {
                read(rest, new CRC32C());
                continue;
            }
            long start = position;
            // checksum, length, type
            ByteBuffer header = read(MANIFEST_HEADER_BYTES);
            int length = Short.toUnsignedInt(header.getShort(4));
            boolean unfinished = position + length > end || header.get(6) == 0;
            if (unfinished && durableBytes == 0) {
                break;
            }
            CRC32C content = new CRC32C();
            content.update(header.get(6));
            read(unfinished ? 0 : length, content);
            if (unfinished || masked(content) != header.getInt(0)) {
                throw mismatch(start);
            }
        }
        report();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /// It has no checksum, but is the same in all files: magic, version, column family, flags, compression, no TTL.
    static ByteBuffer blobHeader(int familyId) {
        ByteBuffer header = ByteBuffer.allocate(BLOB_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(BLOB_MAGIC).putInt(1).putInt(familyId).put((byte) 0);
        return header.put(CompressionType.LZ4_COMPRESSION.getValue()).clear();
    }

    static int checksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return masked(crc);
    }

    /// The form in which RocksDB stores a CRC.
    static int masked(CRC32C crc) {
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    private ByteBuffer read(int length) throws IOException {
        byte[] bytes = new byte[length];
        fill(bytes, length);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private void read(long length, CRC32C crc) throws IOException {
        for (long left = length; left > 0; left -= buffer.length) {
            int part = (int) Math.min(left, buffer.length);
            fill(buffer, part);
            crc.update(buffer, 0, part);
        }
    }

    private void fill(byte[] bytes, int length) throws IOException {
        if (position + length - reported > PIECE_BYTES) {
            report();
        }
        if (in.readNBytes(bytes, 0, length) < length) {
            throw Failures.damagedFile(file, "is truncated", new EOFException(file.toString()));
        }
        position += length;
    }

    private void report() {
        long bytes = position - reported;
        reported = position;
        afterBytes.accept(bytes);
    }

    private DamagedStoreException mismatch(long offset) {
        return damaged("fails its checksum at offset " + offset);
    }

    private DamagedStoreException damaged(String problem) {
        return Failures.damagedFile(file, problem, new IOException(file + " " + problem));
    }
}
