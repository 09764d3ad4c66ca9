package io.muster.bench.watch;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The bytes of a client that begins a watch by gRPC: HTTP/2 without anything that a single call can do without.
final class GrpcWatch {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_HEADERS = 4;
    private static final int STREAM = 1;
    private static final List<String> HEAD = List.of(
            ":method", "POST",
            ":scheme", "http",
            ":path", "/etcdserverpb.Watch/Watch",
            ":authority", "crowd",
            "content-type", "application/grpc",
            "te", "trailers");

    private GrpcWatch() {}

    /// A connection's first bytes, which watch all keys with a prefix.
    static ByteBuffer of(String prefix) {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        for (int i = 0; i < HEAD.size(); i += 2) {
            head.write(0); // a field that nobody needs to remember
            writeShort(head, ascii(HEAD.get(i)));
            writeShort(head, ascii(HEAD.get(i + 1)));
        }
        byte[] end = ascii(prefix);
        end[end.length - 1]++;
        byte[] message = field(1, field(1, ascii(prefix)), field(2, end));
        ByteBuffer data = ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message);

        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(ascii(PREFACE));
        writeFrame(all, SETTINGS, 0, 0, new byte[0]);
        writeFrame(all, HEADERS, END_HEADERS, STREAM, head.toByteArray());
        writeFrame(all, DATA, 0, STREAM, data.array());
        return ByteBuffer.wrap(all.toByteArray());
    }

    private static void writeFrame(ByteArrayOutputStream out, int type, int flags, int stream, byte[] payload) {
        // The length has three bytes.
        out.writeBytes(ByteBuffer.allocate(9)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .array());
        out.writeBytes(payload);
    }

    /// A field of a protobuf message that holds bytes or other fields.
    private static byte[] field(int number, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        field.write(number << 3 | 2);
        writeShort(field, content.toByteArray());
        return field.toByteArray();
    }

    /// Writes bytes after their length, which both formats put into one byte up to here.
    private static void writeShort(ByteArrayOutputStream out, byte[] bytes) {
        if (bytes.length >= 127) {
            throw new IllegalArgumentException("too long for a length of one byte: " + bytes.length);
        }
        out.write(bytes.length);
        out.writeBytes(bytes);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
