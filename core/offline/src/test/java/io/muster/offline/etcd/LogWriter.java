package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Writes log files like those of the original.
final class LogWriter {
    private final ChainedChecksum sum = new ChainedChecksum();
    private final boolean padded;
    private ByteArrayOutputStream file = new ByteArrayOutputStream();
    private long index;

    /// @param padded as etcd 3 writes them, otherwise as etcd 2 does
    LogWriter(boolean padded) {
        this.padded = padded;
    }

    /// A message of a few fields.
    @FunctionalInterface
    interface Fields {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    static byte[] message(Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            fields.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /// The first records of a log.
    LogWriter begin(long member, long cluster) {
        return record(WalRecord.CHECKSUM, null)
                .record(WalRecord.IDENTITY, numbers(member, cluster))
                .record(WalRecord.SNAPSHOT, numbers(0, 0));
    }

    LogWriter record(int kind, byte @Nullable [] content) {
        if (content != null) {
            sum.add(ByteBuffer.wrap(content));
        }
        byte[] record = message(out -> {
            out.writeInt64(1, kind);
            out.writeUInt32(2, sum.value());
            if (content != null) {
                out.writeByteArray(3, content);
            }
        });
        int zeros = padded ? -record.length & 7 : 0;
        long field = record.length | (zeros == 0 ? 0 : (0x80L | zeros) << 56);
        file.writeBytes(ByteBuffer.allocate(8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(field)
                .array());
        file.writeBytes(record);
        file.writeBytes(new byte[zeros]);
        return this;
    }

    /// The next entry.
    LogWriter entry(long term, int type, byte[] data) {
        return entry(++index, term, type, data);
    }

    LogWriter entry(long at, long term, int type, byte[] data) {
        index = at;
        return record(WalRecord.ENTRY, message(out -> {
            out.writeInt32(1, type);
            out.writeUInt64(2, term);
            out.writeUInt64(3, at);
            if (data.length > 0) {
                out.writeByteArray(4, data);
            }
        }));
    }

    /// The next entry, which is a request of term 1.
    LogWriter request(String method, String path, String value, Fields more) {
        return entry(1, EtcdEntry.REQUEST, requestBytes(method, path, value, more));
    }

    LogWriter set(String path, String value) {
        return request("PUT", path, value, _ -> {});
    }

    /// The next entry, which is a change of the members in term 1.
    LogWriter members(int kind, long member, String context) {
        return entry(1, EtcdEntry.MEMBERS, message(out -> {
            out.writeInt32(2, kind);
            out.writeUInt64(3, member);
            out.writeString(4, context);
        }));
    }

    static byte[] requestBytes(String method, String path, String value, Fields more) {
        return message(out -> {
            out.writeUInt64(1, 77);
            out.writeString(2, method);
            out.writeString(3, path);
            out.writeString(4, value);
            out.writeBool(5, false);
            out.writeBytes(6, ByteString.EMPTY);
            more.writeTo(out);
        });
    }

    /// The next entry, which is a v3 request of a user with a current token.
    LogWriter v3(String user, int field, byte[] request) {
        return entry(1, EtcdEntry.REQUEST, message(out -> {
            out.writeByteArray(field, request);
            out.writeByteArray(100, message(header -> {
                header.writeUInt64(1, 77);
                header.writeString(2, user);
                header.writeUInt64(3, Integer.MAX_VALUE);
            }));
        }));
    }

    LogWriter state(long term, long vote, long committed) {
        return record(WalRecord.STATE, numbers(term, vote, committed));
    }

    /// What was written since the last file.
    byte[] bytes() {
        return file.toByteArray();
    }

    /// Ends a file and begins the next.
    LogWriter save(Path to) throws IOException {
        Files.createDirectories(to.toAbsolutePath().getParent());
        Files.write(to, file.toByteArray());
        file = new ByteArrayOutputStream();
        return this;
    }

    private static byte[] numbers(long... values) {
        return message(out -> {
            for (int i = 0; i < values.length; i++) {
                out.writeUInt64(i + 1, values[i]);
            }
        });
    }

    static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
