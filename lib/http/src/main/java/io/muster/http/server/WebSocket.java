package io.muster.http.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.Nesting;
import io.muster.common.admission.RequestMemory;
import io.muster.common.admission.Shortage;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.jspecify.annotations.Nullable;

/// The server's side of a WebSocket (RFC 6455) with JSON messages. Its methods block, so they are for virtual threads:
/// one that reads, and any that send.
///
/// To Jetty it stays an unanswered request, so the limits of its connection stay in force. A message has the limits
/// of a request's body.
public final class WebSocket implements AutoCloseable {
    private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int READ_BYTES = 1 << 10;
    private static final int CONTROL_BYTES_MAX = 125;

    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final byte[] NORMAL_CLOSURE = {0x03, (byte) 0xe8};

    private final Exchange exchange;
    private final EndPoint endPoint;
    private final int maxBytes;
    private final Object sending = new Object();
    private volatile RequestMemory.Claim arrival;
    private volatile RequestMemory.Claim claim;
    private volatile @Nullable Shortage tooSlow;

    // For the thread that reads.
    private final ByteBuffer input = BufferUtil.allocate(READ_BYTES);
    private long deadline;

    /// A message beyond a limit. Nothing more can be read.
    public static final class Rejected extends IOException {
        private static final long serialVersionUID = 1L;

        private final Rejection rejection;

        Rejected(Rejection rejection, String message) {
            super(message);
            this.rejection = rejection;
        }

        public Rejection rejection() {
            return rejection;
        }
    }

    /// Writes the text of a message.
    public interface Text {
        void writeTo(OutputStream out) throws IOException;
    }

    /// For the connection's thread. [#close] ends the exchange.
    ///
    /// @param maxBytes the largest message of the client
    public WebSocket(Exchange exchange, int maxBytes) {
        this.exchange = exchange;
        this.endPoint =
                exchange.request().getConnectionMetaData().getConnection().getEndPoint();
        this.maxBytes = maxBytes;
        this.arrival = exchange.usage().v3Requests.arrival().claim();
        this.claim = exchange.usage().v3Requests.heap().claim();
        exchange.request().addIdleTimeoutListener(_ -> false);
    }

    /// Whether a request is the handshake of a WebSocket.
    public static boolean isRequested(Request request) {
        HttpFields headers = request.getHeaders();
        return headers.contains(HttpHeader.UPGRADE, "websocket")
                && request.getMethod().equals("GET")
                && headers.contains(HttpHeader.SEC_WEBSOCKET_KEY)
                && headers.contains(HttpHeader.SEC_WEBSOCKET_VERSION, "13");
    }

    /// Completes the handshake.
    ///
    /// @param protocol the selected subprotocol; null for none
    public void accept(@Nullable String protocol) throws IOException {
        String key = exchange.request().getHeaders().get(HttpHeader.SEC_WEBSOCKET_KEY);
        String head = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(sha1(key + KEY_SUFFIX)) + "\r\n"
                + (protocol == null ? "" : "Sec-WebSocket-Protocol: " + protocol + "\r\n");
        write(US_ASCII.encode(head + "\r\n"));
    }

    /// The next message, which counts against the budget until the next call. Answers pings meanwhile.
    ///
    /// @throws IOException also when the client has closed the WebSocket
    public byte[] read() throws IOException {
        claim.close();
        arrival = exchange.usage().v3Requests.arrival().claim();
        claim = exchange.usage().v3Requests.heap().claim();
        try (ArrivingBytes message =
                new ArrivingBytes(exchange.request().getComponents().getByteBufferPool())) {
            // Buffered input must not take memory that nobody would release.
            if (!endPoint.isOpen()) {
                throw new EOFException("the WebSocket is closed");
            }
            readMessage(message);
            arrival.arrived();
            await(claim.resize(message.size()));
            return checked(message.take());
        } catch (IOException e) {
            claim.close();
            throw e;
        } finally {
            arrival.close();
        }
    }

    /// Answers pings until the client closes the WebSocket, or exceeds a limit. The last message that was read
    /// goes on counting.
    public void discardInput() {
        try {
            while (true) {
                readMessage(null);
            }
        } catch (IOException _) {
            // That is the end.
        }
    }

    /// @param message null to discard it
    private void readMessage(@Nullable ArrivingBytes message) throws IOException {
        boolean begun = false;
        long size = 0;
        while (true) {
            if (!begun) {
                awaitFrame();
            }
            int first = next();
            int opcode = first & ~FINAL;
            boolean last = (first & FINAL) != 0;
            long length = length();
            if (opcode >= CLOSE && opcode <= PONG && last && length <= CONTROL_BYTES_MAX) {
                control(opcode, unmask(mask(), (int) length));
                continue;
            }
            if (begun ? opcode != CONTINUATION : opcode != TEXT && opcode != BINARY) {
                throw new Rejected(Rejection.BROKEN, "unexpected WebSocket frame " + first);
            }
            begun = true;
            if (length > maxBytes - size) {
                exchange.usage().bodyWasTooLarge();
                throw new Rejected(Rejection.TOO_LARGE, "the message is larger than " + maxBytes + " bytes");
            }
            size += length;
            readPayload(length, message, last ? size : maxBytes);
            if (last) {
                return;
            }
        }
    }

    /// Sends a text message.
    public void send(byte[] text) throws IOException {
        send(TEXT, text);
    }

    /// Sends a text message of this many bytes, which need not be in memory as a whole.
    public void send(long length, Text text) throws IOException {
        sendFrame(FINAL | TEXT, length, text);
    }

    /// The same for any frame.
    ///
    /// @param first the frame's first byte: whether it ends a message, and its opcode
    public void sendFrame(int first, long length, Text text) throws IOException {
        synchronized (sending) {
            write(head(first, length));
            try {
                text.writeTo(new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        write(new byte[] {(byte) b}, 0, 1);
                    }

                    @Override
                    public void write(byte[] from, int offset, int count) throws IOException {
                        WebSocket.this.write(ByteBuffer.wrap(from, offset, count));
                    }
                });
            } catch (IOException e) {
                // The client would take whatever follows for the rest of this frame.
                endPoint.close();
                throw e;
            }
        }
    }

    /// Closes the WebSocket and its connection.
    @Override
    public void close() {
        try {
            send(CLOSE, NORMAL_CLOSURE);
        } catch (IOException _) {
            // The client has left.
        }
        endPoint.close();
        arrival.close();
        claim.close();
        exchange.callback().failed(new EofException("the WebSocket is closed"));
    }

    private void control(int opcode, byte[] payload) throws IOException {
        if (opcode == CLOSE) {
            throw new EOFException("the client has closed the WebSocket");
        }
        if (opcode == PING) {
            send(PONG, payload);
        }
    }

    private long length() throws IOException {
        int second = next();
        long length = second & ~MASKED;
        if (length > CONTROL_BYTES_MAX) {
            int bytes = length == CONTROL_BYTES_MAX + 1 ? Short.BYTES : Long.BYTES;
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = length << 8 | next();
            }
        }
        if ((second & MASKED) == 0 || length < 0) {
            throw new Rejected(Rejection.BROKEN, "a WebSocket frame is not masked, or has a negative length");
        }
        return length;
    }

    /// Reads the rest of a frame.
    ///
    /// @param wholeBytes the most that the whole message can have
    private void readPayload(long length, @Nullable ArrivingBytes to, long wholeBytes) throws IOException {
        int[] mask = mask();
        for (long left = length; left > 0; left -= READ_BYTES) {
            byte[] part = unmask(mask, (int) Math.min(left, READ_BYTES));
            if (to == null) {
                continue;
            }
            boolean reserved = to.size() > Allowance.FREE_BYTES;
            to.add(ByteBuffer.wrap(part), wholeBytes);
            if (reserved) {
                arrival.received(part.length);
            } else if (to.size() > Allowance.FREE_BYTES) {
                // Not earlier, so that a client gets no memory by only declaring a length.
                await(arrival.resizeForAtMost(wholeBytes));
                arrival.arriving(this::interrupt);
                startDeadline();
            }
        }
    }

    private int[] mask() throws IOException {
        return new int[] {next(), next(), next(), next()};
    }

    private byte[] unmask(int[] mask, int length) throws IOException {
        byte[] plain = new byte[length];
        for (int i = 0; i < length; i++) {
            plain[i] = (byte) (next() ^ mask[i % mask.length]);
        }
        return plain;
    }

    private void interrupt(Shortage cause) {
        tooSlow = cause;
        if (endPoint instanceof AbstractEndPoint socket) {
            socket.getFillInterest().fillable();
        }
    }

    private byte[] checked(byte[] message) throws Rejected {
        Nesting.Json json = Nesting.ofJson(message);
        if (json.isTooDeep()) {
            throw new Rejected(Rejection.DEEP_JSON, Nesting.DEEP_JSON);
        }
        await(claim.resize(message.length + json.parsedBytes()));
        tooSlow = null;
        return message;
    }

    private static void await(CompletableFuture<Optional<Shortage>> turn) throws Rejected {
        reject(turn.join().orElse(null));
    }

    private static void reject(@Nullable Shortage shortage) throws Rejected {
        if (shortage != null) {
            throw new Rejected(Rejection.of(shortage), shortage.text());
        }
    }

    // A client may be silent between messages. Within one, it has as long as for the head of a request.
    private void awaitFrame() throws IOException {
        fill(false);
        startDeadline();
    }

    private void startDeadline() {
        deadline = System.nanoTime() + 2 * exchange.usage().patience().toNanos();
    }

    private int next() throws IOException {
        fill(true);
        return input.get() & 0xff;
    }

    private void fill(boolean timed) throws IOException {
        while (!input.hasRemaining()) {
            reject(tooSlow);
            int filled = endPoint.fill(input.clear().limit(0));
            if (filled < 0) {
                throw new EOFException("the client has disconnected");
            }
            if (filled == 0) {
                awaitInput(timed ? deadline - System.nanoTime() : Long.MAX_VALUE);
            }
        }
    }

    private void awaitInput(long nanos) throws IOException {
        Callback.Completable readable = new Callback.Completable(InvocationType.NON_BLOCKING);
        endPoint.fillInterested(readable);
        try {
            readable.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            exchange.usage().clientWasTooSlow();
            throw new IOException(e);
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException(e);
        }
    }

    private void send(int opcode, byte[] payload) throws IOException {
        synchronized (sending) {
            write(head(FINAL | opcode, payload.length), ByteBuffer.wrap(payload));
        }
    }

    /// The head of a frame without a mask, see [#sendFrame].
    public static ByteBuffer head(int first, long length) {
        ByteBuffer head = ByteBuffer.allocate(2 + Long.BYTES).put((byte) first);
        if (length <= CONTROL_BYTES_MAX) {
            head.put((byte) length);
        } else if (length <= 0xffff) {
            head.put((byte) (CONTROL_BYTES_MAX + 1)).putShort((short) length);
        } else {
            head.put((byte) (CONTROL_BYTES_MAX + 2)).putLong(length);
        }
        return head.flip();
    }

    private void write(ByteBuffer... buffers) throws IOException {
        try (Blocker.Callback written = Blocker.callback()) {
            endPoint.write(written, buffers);
            written.block();
        }
    }

    private static byte[] sha1(String text) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(text.getBytes(US_ASCII));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }
}
