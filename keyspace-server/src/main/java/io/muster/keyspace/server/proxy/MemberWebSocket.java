package io.muster.keyspace.server.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.muster.http.server.WebSocket;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/// The client's side of a WebSocket (RFC 6455) to a member. Its methods block. One thread reads while others
/// send.
final class MemberWebSocket implements AutoCloseable {
    private static final SecureRandom MASKS = new SecureRandom();
    private static final int BUFFER_BYTES = 4 << 10;
    private static final int RESPONSE_BYTES_MAX = 16 << 10;

    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int TEXT = 1;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;

    private final MemberDialer.Dialed dialed;
    private final DataInputStream in;
    private final OutputStream out;
    private boolean upgraded;

    /// The response to the handshake.
    ///
    /// @param body of a refusal
    record Handshake(int status, HttpFields headers, ByteBuffer body) {}

    MemberWebSocket(MemberDialer.Dialed dialed) throws IOException {
        this.dialed = dialed;
        this.in =
                new DataInputStream(new BufferedInputStream(new Pinging(dialed.stream.getInputStream()), BUFFER_BYTES));
        this.out = new BufferedOutputStream(dialed.stream.getOutputStream(), BUFFER_BYTES);
    }

    /// @param headers those of the client's handshake that concern the member
    Handshake open(String path, HttpFields headers) throws IOException {
        StringBuilder head = new StringBuilder("GET " + path + " HTTP/1.1\r\nHost: " + dialed.authority + "\r\n");
        for (HttpField field : headers) {
            head.append(field.getName()).append(": ").append(field.getValue()).append("\r\n");
        }
        out.write((head + "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n").getBytes(ISO_8859_1));
        out.flush();
        String[] lines = readHead().split("\r\n", -1);
        if (!lines[0].matches("HTTP/1\\.[01] \\d{3}.*")) {
            throw new ProtocolException("the response is not HTTP");
        }
        int status = Integer.parseInt(lines[0].substring(9, 12));
        HttpFields.Mutable fields = HttpFields.build();
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            if (colon > 0) {
                fields.add(
                        lines[i].substring(0, colon),
                        lines[i].substring(colon + 1).strip());
            }
        }
        upgraded = status == 101;
        long length = upgraded ? 0 : fields.getLongField(HttpHeader.CONTENT_LENGTH);
        return new Handshake(status, fields, ByteBuffer.wrap(in.readNBytes(Math.clamp(length, 0, RESPONSE_BYTES_MAX))));
    }

    void send(byte[] message) throws IOException {
        send(TEXT, message);
    }

    /// Passes the member's next frame to the client, as fast as that reads.
    ///
    /// @return false if the member has closed the WebSocket in order
    boolean passFrame(WebSocket client) throws IOException {
        int first = in.readUnsignedByte();
        int second = in.readUnsignedByte();
        long length = second == SHORT_LENGTH ? in.readUnsignedShort() : second == LONG_LENGTH ? in.readLong() : second;
        if (second >= MASKED || length < 0) {
            throw new ProtocolException("a WebSocket frame is masked, or has a negative length");
        }
        int opcode = first & ~FINAL;
        if (opcode >= CLOSE) {
            in.skipNBytes(length);
            return opcode != CLOSE;
        }
        client.sendFrame(first, length, to -> copy(length, to));
        return true;
    }

    @Override
    public void close() {
        dialed.close();
    }

    private void copy(long length, OutputStream to) throws IOException {
        byte[] part = new byte[(int) Math.min(length, 4 * BUFFER_BYTES)];
        for (long left = length; left > 0; ) {
            int count = in.read(part, 0, (int) Math.min(left, part.length));
            if (count < 0) {
                throw new EOFException("the member closed the connection");
            }
            to.write(part, 0, count);
            left -= count;
        }
    }

    private synchronized void send(int opcode, byte[] payload) throws IOException {
        ByteBuffer head = WebSocket.head(FINAL | opcode, payload.length);
        head.put(1, (byte) (head.get(1) | MASKED));
        out.write(head.array(), head.arrayOffset(), head.limit());
        byte[] mask = new byte[Integer.BYTES];
        MASKS.nextBytes(mask);
        out.write(mask);
        byte[] part = new byte[Math.min(payload.length, BUFFER_BYTES)];
        for (int start = 0; start < payload.length; start += part.length) {
            int count = Math.min(part.length, payload.length - start);
            for (int i = 0; i < count; i++) {
                part[i] = (byte) (payload[start + i] ^ mask[(start + i) % mask.length]);
            }
            out.write(part, 0, count);
        }
        out.flush();
    }

    private String readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            if (head.length() == RESPONSE_BYTES_MAX) {
                throw new ProtocolException("the head of the response exceeds " + RESPONSE_BYTES_MAX + " bytes");
            }
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }

    private void ping() {
        try {
            send(PING, new byte[0]);
        } catch (IOException _) {
            // The reader fails as well.
        }
    }

    /// A watch may be silent for days, and must still notice a member that has lost its power.
    private final class Pinging extends FilterInputStream {
        Pinging(InputStream socket) {
            super(socket);
        }

        @Override
        public int read(byte[] to, int offset, int length) throws IOException {
            try {
                return super.read(to, offset, length);
            } catch (SocketTimeoutException e) {
                if (!upgraded) {
                    throw e;
                }
                // A blocked write must not hold up the second timeout.
                Thread.startVirtualThread(MemberWebSocket.this::ping);
                return super.read(to, offset, length);
            }
        }
    }
}
