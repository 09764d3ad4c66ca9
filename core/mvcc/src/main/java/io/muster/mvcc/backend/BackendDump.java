package io.muster.mvcc.backend;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;

/// All rows of a backend as a stream. Equal rows give equal bytes.
///
/// After the magic bytes and the format number come records: a type byte, two lengths, a checksum, two byte strings and
/// another checksum. A checksum is the CRC-32C of the whole stream before it, so records cannot be lost or reordered,
/// and a damaged length allocates nothing.
public final class BackendDump {
    private static final byte[] MAGIC = "muster-v3-dump\n".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;

    private static final int END = 0;
    private static final int TABLE = 1;
    private static final int ROW = 2;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int ROW_OVERHEAD = 64;
    private static final byte[] EMPTY = {};

    /// The rows of one table.
    @FunctionalInterface
    public interface Rows {
        /// Passes on all rows in ascending order.
        void sendTo(RowSink sink) throws IOException;
    }

    /// The receiver of [Rows].
    @FunctionalInterface
    public interface RowSink {
        void take(byte[] key, byte[] value) throws IOException;
    }

    private BackendDump() {}

    /// Writes and flushes the stream, and leaves it open.
    public static void write(Backend.View view, OutputStream stream) throws IOException {
        write(view, rows(view, Table.VALUES), stream);
    }

    /// The same with another source for the table `VALUES`.
    public static void write(Backend.View view, Rows values, OutputStream stream) throws IOException {
        Checksum checksum = new CRC32C();
        var out =
                new DataOutputStream(new CheckedOutputStream(new BufferedOutputStream(stream, BUFFER_BYTES), checksum));
        out.write(MAGIC);
        out.writeInt(FORMAT);
        for (Table table : Table.values()) {
            writeRecord(out, checksum, TABLE, table.name().getBytes(StandardCharsets.US_ASCII), EMPTY);
            Rows rows = table == Table.VALUES ? values : rows(view, table);
            rows.sendTo((key, value) -> writeRecord(out, checksum, ROW, key, value));
        }
        writeRecord(out, checksum, END, EMPTY, EMPTY);
        out.flush();
    }

    /// Reads a dump, which must be the rest of the stream, into an empty backend. It does not flush the backend.
    ///
    /// @throws IOException if the dump is damaged or incomplete; the backend then holds a part of it
    public static void load(InputStream stream, Backend backend) throws IOException {
        requireEmpty(backend);
        Checksum checksum = new CRC32C();
        var in = new DataInputStream(new CheckedInputStream(new BufferedInputStream(stream, BUFFER_BYTES), checksum));
        try {
            readHeader(in);
            readRecords(in, checksum, backend);
        } catch (EOFException e) {
            throw new IOException("the v3 dump is incomplete; use another copy", e);
        }
        if (in.read() >= 0) {
            throw damaged("data follows its end");
        }
    }

    private static Rows rows(Backend.View view, Table table) {
        return sink -> {
            try (Cursor rows = view.scan(table, EMPTY, null)) {
                while (rows.next()) {
                    sink.take(rows.key(), rows.value());
                }
            }
        };
    }

    private static void writeRecord(DataOutputStream out, Checksum checksum, int type, byte[] key, byte[] value)
            throws IOException {
        out.write(ByteBuffer.allocate(1 + 2 * Integer.BYTES)
                .put((byte) type)
                .putInt(key.length)
                .putInt(value.length)
                .array());
        out.writeInt((int) checksum.getValue());
        out.write(key);
        out.write(value);
        out.writeInt((int) checksum.getValue());
    }

    private static void requireEmpty(Backend backend) {
        for (Table table : Table.values()) {
            try (Cursor rows = backend.scan(table, EMPTY, null)) {
                if (rows.next()) {
                    throw new IllegalArgumentException("a dump needs an empty backend, but " + table + " has rows");
                }
            }
        }
    }

    private static void readHeader(DataInputStream in) throws IOException {
        if (!Arrays.equals(read(in, MAGIC.length), MAGIC)) {
            throw damaged("it does not start like one");
        }
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("the v3 dump has format " + format + ", but this version reads format " + FORMAT
                    + "; use the version that wrote it");
        }
    }

    private static void readRecords(DataInputStream in, Checksum checksum, Backend backend) throws IOException {
        List<Mutation> batch = new ArrayList<>();
        long batchBytes = 0;
        Table table = null;
        while (true) {
            int type = in.readByte();
            int keyLength = in.readInt();
            int valueLength = in.readInt();
            verify(in, checksum);
            byte[] key = read(in, keyLength);
            byte[] value = read(in, valueLength);
            verify(in, checksum);
            if (type == TABLE) {
                table = table(new String(key, StandardCharsets.US_ASCII));
            } else if (type == ROW && table != null) {
                batch.add(new Mutation(table, key, value));
                batchBytes += (long) keyLength + valueLength + ROW_OVERHEAD;
            } else if (type != END) {
                throw damaged("it has an unexpected record of type " + type);
            }
            if (!batch.isEmpty() && (type == END || batchBytes >= BATCH_BYTES)) {
                backend.write(batch);
                batch = new ArrayList<>();
                batchBytes = 0;
            }
            if (type == END) {
                return;
            }
        }
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        if (length < 0) {
            throw damaged("it has a negative length");
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    private static void verify(DataInputStream in, Checksum checksum) throws IOException {
        int expected = (int) checksum.getValue();
        if (in.readInt() != expected) {
            throw damaged("a checksum does not match");
        }
    }

    private static Table table(String name) throws IOException {
        try {
            return Table.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new IOException("the v3 dump has the unknown table " + name + "; use the version that wrote it", e);
        }
    }

    private static IOException damaged(String reason) {
        return new IOException("the v3 dump is damaged: " + reason + "; use another copy");
    }
}
