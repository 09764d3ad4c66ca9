package io.muster.mvcc.disk;

import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// Writes a MANIFEST that lists all files of a directory, because RocksDB's Java API has no repair.
///
/// Every table file is put into level 0 with the widest key range. An iterator merges such files by the sequence
/// numbers of their rows, which is correct. A point lookup trusts the order of the files, and is not.
final class RebuiltManifest {
    static final String NAME = "MANIFEST-999999999";

    // The tags of RocksDB's VersionEdit.
    private static final int LOG_NUMBER = 2;
    private static final int NEXT_FILE_NUMBER = 3;
    private static final int LAST_SEQUENCE = 4;
    private static final int NEW_FILE = 103;
    private static final int FAMILY = 200;
    private static final int ADD_FAMILY = 201;
    private static final int NEW_BLOB_FILE = 400;
    private static final int OLDEST_BLOB_FILE = 4;
    private static final int END_OF_FILE_FIELDS = 1;

    private static final long HIGHEST_SEQUENCE = 1L << 50;
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;
    private static final byte WHOLE_RECORD = 1;
    private static final byte FIRST_PART = 2;
    private static final byte LAST_PART = 4;

    private final ByteArrayOutputStream manifest = new ByteArrayOutputStream();

    private RebuiltManifest() {}

    /// Leaves out the table files that cannot be opened.
    static void write(Path directory, List<Path> tables, List<Path> blobs) throws IOException {
        RebuiltManifest edits = new RebuiltManifest();
        edits.add(new Edit().numbers(LOG_NUMBER, 0, NEXT_FILE_NUMBER, 1_000_000_000, LAST_SEQUENCE, HIGHEST_SEQUENCE));
        for (Table table : Table.values()) {
            byte[] name = table.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
            edits.add(new Edit()
                    .numbers(FAMILY, familyId(table), ADD_FAMILY)
                    .string(name)
                    .numbers(LOG_NUMBER, 0));
        }
        for (Path blob : blobs) {
            // Its values and bytes, which only have to exceed the garbage; no checksum, and no further fields.
            edits.add(new Edit().numbers(FAMILY, familyId(Table.VALUES), NEW_BLOB_FILE, number(blob), 1, 1, 0, 0, 0));
        }
        // RocksDB ignores blob files that are older than all that a table file names.
        long oldestBlob =
                blobs.stream().mapToLong(RebuiltManifest::number).min().orElse(0);
        for (Path file : tables) {
            long family = familyOf(file);
            if (family > 0) {
                edits.addTable(file, family, family == familyId(Table.VALUES) ? oldestBlob : 0);
            }
        }
        Files.write(directory.resolve(NAME), edits.manifest.toByteArray());
    }

    /// [Database] creates the column families in this order, after RocksDB's default one.
    static int familyId(Table table) {
        return List.of(Table.values()).indexOf(table) + 1;
    }

    static long number(Path file) {
        return Long.parseLong(String.valueOf(file.getFileName()).replaceAll("\\D", ""));
    }

    private void addTable(Path file, long family, long oldestBlob) throws IOException {
        // Internal keys, which end with a type and a sequence number.
        byte[] smallest = {1, -1, -1, -1, -1, -1, -1, 0};
        byte[] largest = new byte[72];
        Arrays.fill(largest, 0, 64, (byte) -1);
        largest[64] = 1;
        Edit edit = new Edit().numbers(FAMILY, family, NEW_FILE, 0, number(file), Files.size(file));
        // The file's number stands for its lowest and highest sequence number.
        edit.string(smallest).string(largest).numbers(number(file), number(file));
        if (oldestBlob > 0) {
            edit.numbers(OLDEST_BLOB_FILE)
                    .string(new Edit().numbers(oldestBlob).bytes.toByteArray());
        }
        add(edit.numbers(END_OF_FILE_FIELDS));
    }

    private static long familyOf(Path file) {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            return reader.getTableProperties().getColumnFamilyId();
        } catch (RocksDBException e) {
            RuntimeException failure = Failures.ofTable(file, e);
            if (failure instanceof DamagedStoreException) {
                return 0;
            }
            throw failure;
        }
    }

    private void add(Edit edit) {
        byte[] bytes = edit.bytes.toByteArray();
        int room = BLOCK_BYTES - manifest.size() % BLOCK_BYTES - HEADER_BYTES;
        if (room < 0) {
            manifest.writeBytes(new byte[room + HEADER_BYTES]);
        }
        if (room < 0 || room >= bytes.length) {
            addRecord(WHOLE_RECORD, bytes);
        } else {
            addRecord(FIRST_PART, Arrays.copyOf(bytes, room));
            addRecord(LAST_PART, Arrays.copyOfRange(bytes, room, bytes.length));
        }
    }

    private void addRecord(byte type, byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(type);
        crc.update(content);
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(FileCheck.masked(crc)).putShort((short) content.length).put(type);
        manifest.writeBytes(header.array());
        manifest.writeBytes(content);
    }

    /// A sequence of variable-length numbers, and of byte strings that start with their length.
    private static final class Edit {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Edit numbers(long... numbers) {
            for (long number : numbers) {
                long rest = number;
                for (; rest >= 0x80; rest >>= 7) {
                    bytes.write((int) rest | 0x80);
                }
                bytes.write((int) rest);
            }
            return this;
        }

        Edit string(byte[] string) {
            numbers(string.length).bytes.writeBytes(string);
            return this;
        }
    }
}
