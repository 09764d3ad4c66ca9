package io.muster.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;

/// Requests that HTTP clients refuse to send: incomplete, with a false length, or without reading the response.
final class RawHttp {

    private static final int TIMEOUT_MILLIS = 60_000;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private RawHttp() {}

    static String head(String method, String path, String headers, long length) {
        return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers
                + "Content-Length: " + length + "\r\n\r\n";
    }

    /// Connects to a local port with a small receive buffer, and sends the text.
    static Socket open(int port, String text) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        trySend(socket, text);
        return socket;
    }

    /// Sends the text; false if the server has closed the connection.
    static boolean trySend(Socket socket, String text) {
        try {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /// The whole response to a request.
    static String exchange(int port, String request) throws IOException {
        try (Socket socket = open(port, request)) {
            byte[] response = socket.getInputStream().readAllBytes();
            if (response.length == 0) {
                throw new EOFException("no response");
            }
            return new String(response, ISO_8859_1);
        }
    }

    static int status(String response) {
        return Integer.parseInt(response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
    }

    /// The start of an HTTP/2 connection with one gRPC call, whose message announces `length` bytes.
    static String grpcCall(String path, int length, String message) {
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
                + grpcData('\0' + number(length) + message);
    }

    static String grpcData(String bytes) {
        return frame(DATA, 0, 1, bytes);
    }

    /// The end of the client's side of the call.
    static String grpcLast() {
        return frame(DATA, END_STREAM, 1, "");
    }

    /// Waits for the call's first message or its end, and returns all that came; empty if it was disconnected.
    static String grpcEnd(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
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
