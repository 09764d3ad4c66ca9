package io.muster.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.muster.testing.WireClient;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;

/// The HTTP/2 frames of gRPC calls that clients refuse to send, with one character for each byte.
final class GrpcFrames {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private GrpcFrames() {}

    /// The start of an HTTP/2 connection with one gRPC call, whose message announces `length` bytes.
    static String call(String path, int length, String message) {
        StringBuilder fields = new StringBuilder();
        for (String field : List.of(
                ":method POST",
                ":scheme http",
                ":path " + path,
                ":authority localhost",
                "content-type application/grpc",
                "te trailers")) {
            fields.append('\0');
            for (String part : field.split(" ", 2)) {
                fields.append((char) part.length()).append(part);
            }
        }
        return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, "")
                + frame(HEADERS, END_HEADERS, 1, fields.toString())
                + data('\0' + number(length) + message);
    }

    static String data(String bytes) {
        return frame(DATA, 0, 1, bytes);
    }

    /// The end of the client's side of the call.
    static String last() {
        return frame(DATA, END_STREAM, 1, "");
    }

    /// Waits for the call's first message or its end, and returns all that came; empty if it was disconnected.
    static String end(WireClient client) throws IOException {
        DataInputStream in = new DataInputStream(client.input());
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try {
            while (true) {
                int start = in.readInt();
                int flags = in.readByte();
                in.readInt();
                byte[] payload = in.readNBytes(start >>> 8);
                int type = start & 0xFF;
                if (type == HEADERS || type == DATA) {
                    received.writeBytes(payload);
                }
                if (type == DATA || type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0)) {
                    return received.toString(ISO_8859_1);
                }
            }
        } catch (EOFException | SocketException e) {
            return "";
        }
    }

    private static String frame(int type, int flags, int stream, String payload) {
        return number(payload.length() << 8 | type) + (char) flags + number(stream) + payload;
    }

    private static String number(int value) {
        return new String(ByteBuffer.allocate(4).putInt(value).array(), ISO_8859_1);
    }
}
