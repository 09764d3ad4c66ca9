package io.muster.bench.v3;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import tlschannel.TlsChannel;
import tlschannel.WouldBlockException;

/// The least of HTTP/2 (RFC 9113) that gRPC calls need. The load generator shares the CPUs with the
/// servers, and a gRPC library costs as much CPU time as they do. Response headers are not decoded: a call has failed
/// if it ends without a message.
public final class GrpcConnection {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int CANCEL = 8;
    private static final int FRAME_HEADER = 9;
    static final int MESSAGE_HEADER = 5;
    private static final int MAX_FRAME = 16_384;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int RECEIVE_WINDOW = 16 << 20;

    private final String url;
    private final ByteChannel channel;
    private final boolean secure;
    private final RequestHeaders headers;
    private final Map<Integer, Call> calls = new HashMap<>();
    private final ByteBuffer in = ByteBuffer.allocate(4 * MAX_FRAME);
    private ByteBuffer out = ByteBuffer.allocate(1024);
    private int nextStream = 1;
    private int sendWindow = DEFAULT_WINDOW;
    private int initialSendWindow = DEFAULT_WINDOW;
    private int unacknowledged;
    private boolean blocked;
    private boolean encryptedPending;

    /// Receives the responses of a call, on the thread that polls.
    public interface Listener {
        /// Receives a protobuf message, whose buffer is valid until this method returns.
        void onMessage(ByteBuffer message) throws IOException;

        /// The server has ended the call.
        default void onEnd() {}
    }

    /// Receives a response body in pieces as it arrives, for messages that are too large to buffer.
    public interface BodyListener extends Listener {
        /// Receives the next bytes, including the headers of messages. The buffer is valid until this method returns.
        void onBytes(ByteBuffer bytes) throws IOException;

        @Override
        default void onMessage(ByteBuffer message) {
            throw new AssertionError("a body listener gets no whole messages");
        }
    }

    /// A call, which is one stream of the connection.
    public final class Call {
        private final int id;
        private final Listener listener;
        private final Queue<ByteBuffer> unsent = new ArrayDeque<>(1);
        private ByteBuffer partial = ByteBuffer.allocate(0);
        private int window = initialSendWindow;
        private int received;
        private boolean lastQueued;

        private Call(int id, Listener listener) {
            this.id = id;
            this.listener = listener;
        }

        /// Queues a request, which the next poll sends.
        public void send(MessageLite request) {
            int size = request.getSerializedSize();
            ByteBuffer message = ByteBuffer.allocate(MESSAGE_HEADER + size).putInt(1, size);
            try {
                request.writeTo(CodedOutputStream.newInstance(message.array(), MESSAGE_HEADER, size));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            unsent.add(message);
            drain();
        }

        /// Queues the only request of a unary call, or the last one of a stream.
        public void sendLast(MessageLite request) {
            lastQueued = true;
            send(request);
        }

        /// Ends the call without notifying its listener.
        public void cancel() {
            if (calls.remove(id) != null) {
                frame(RST_STREAM, 0, id, 4).putInt(CANCEL);
            }
        }

        private void drain() {
            for (ByteBuffer message; (message = unsent.peek()) != null; ) {
                int length = Math.min(Math.min(message.remaining(), MAX_FRAME), Math.min(window, sendWindow));
                if (length <= 0) {
                    blocked = true;
                    return;
                }
                if (length == message.remaining()) {
                    unsent.remove();
                }
                frame(DATA, lastQueued && unsent.isEmpty() ? END_STREAM : 0, id, length)
                        .put(message.slice(message.position(), length));
                message.position(message.position() + length);
                window -= length;
                sendWindow -= length;
            }
        }

        private void receive(ByteBuffer data) throws IOException {
            if (listener instanceof BodyListener body) {
                body.onBytes(data);
            } else if (partial.position() == 0) {
                deliver(data);
                partial = withRoom(partial, data.remaining()).put(data);
            } else {
                partial = withRoom(partial, data.remaining()).put(data);
                if (partial.position() >= MESSAGE_HEADER && partial.position() >= MESSAGE_HEADER + partial.getInt(1)) {
                    deliver(partial.flip());
                    partial.compact();
                }
            }
        }

        private void deliver(ByteBuffer data) throws IOException {
            while (data.remaining() >= MESSAGE_HEADER) {
                int start = data.position() + MESSAGE_HEADER;
                int size = data.getInt(data.position() + 1);
                if (size > data.limit() - start) {
                    return;
                }
                listener.onMessage(data.slice(start, size));
                data.position(start + size);
            }
        }
    }

    GrpcConnection(String url, ByteChannel channel) {
        this.url = url;
        this.channel = channel;
        secure = channel instanceof TlsChannel;
        headers = new RequestHeaders(secure);
        out.put(PREFACE);
        frame(SETTINGS, 0, 0, 6).putShort(INITIAL_WINDOW_SIZE).putInt(RECEIVE_WINDOW);
        frame(WINDOW_UPDATE, 0, 0, 4).putInt(RECEIVE_WINDOW - DEFAULT_WINDOW);
    }

    /// Starts a call.
    ///
    /// @param path for instance `/etcdserverpb.Watch/Watch`
    public Call open(String path, Listener listener) {
        Call call = new Call(nextStream, listener);
        nextStream += 2;
        calls.put(call.id, call);
        byte[] block = headers.of(path);
        frame(HEADERS, END_HEADERS, call.id, block.length).put(block);
        return call;
    }

    /// Writes what the socket takes, and returns whether that was everything.
    boolean flush() throws IOException {
        if (out.position() > 0 || encryptedPending) {
            try {
                channel.write(out.flip());
                encryptedPending = false;
            } catch (WouldBlockException _) {
                encryptedPending = true;
            }
            out.compact();
        }
        return out.position() == 0 && !encryptedPending;
    }

    /// Reads, and handles all complete frames.
    void read() throws IOException {
        try {
            // TLS returns one record at a time, and the selector does not report those that are buffered.
            do {
                if (channel.read(in) < 0) {
                    throw new IOException(url + " closed the connection");
                }
                handleFrames();
            } while (secure);
        } catch (WouldBlockException _) {
            // The selector reports further input.
        }
    }

    private void handleFrames() throws IOException {
        in.flip();
        while (in.remaining() >= FRAME_HEADER) {
            int at = in.position();
            int length = in.getInt(at) >>> 8;
            if (length > MAX_FRAME) {
                throw new IOException(url + " does not respond with HTTP/2");
            } else if (in.remaining() < FRAME_HEADER + length) {
                break;
            }
            in.position(at + FRAME_HEADER + length);
            handle(in.get(at + 3), in.get(at + 4), in.getInt(at + 5), in.slice(at + FRAME_HEADER, length));
        }
        in.compact();
    }

    private void handle(int type, int flags, int stream, ByteBuffer payload) throws IOException {
        switch (type) {
            case DATA -> onData(flags, stream, payload);
            case SETTINGS -> onSettings(flags, payload);
            case WINDOW_UPDATE -> onWindowUpdate(stream, payload.getInt());
            case PING -> {
                if ((flags & ACK) == 0) {
                    frame(PING, ACK, 0, payload.remaining()).put(payload);
                }
            }
            default -> {}
        }
        if (type == RST_STREAM || ((type == DATA || type == HEADERS) && (flags & END_STREAM) != 0)) {
            Call call = calls.remove(stream);
            if (call != null) {
                call.listener.onEnd();
            }
        }
    }

    private void onData(int flags, int stream, ByteBuffer payload) throws IOException {
        int length = payload.remaining();
        unacknowledged = acknowledge(0, unacknowledged + length);
        Call call = calls.get(stream);
        if (call != null) {
            call.received = acknowledge(stream, call.received + length);
            if ((flags & PADDED) != 0) {
                payload.limit(length - Byte.toUnsignedInt(payload.get()));
            }
            call.receive(payload);
        }
    }

    /// Reopens a window once a quarter of it is used, and returns the bytes that remain used.
    private int acknowledge(int stream, int used) {
        if (used < RECEIVE_WINDOW / 4) {
            return used;
        }
        frame(WINDOW_UPDATE, 0, stream, 4).putInt(used);
        return 0;
    }

    private void onSettings(int flags, ByteBuffer payload) {
        if ((flags & ACK) != 0) {
            return;
        }
        while (payload.hasRemaining()) {
            short setting = payload.getShort();
            int value = payload.getInt();
            if (setting == INITIAL_WINDOW_SIZE) {
                calls.values().forEach(call -> call.window += value - initialSendWindow);
                initialSendWindow = value;
            }
        }
        frame(SETTINGS, ACK, 0, 0);
        resume();
    }

    private void onWindowUpdate(int stream, int increment) {
        Call call = calls.get(stream);
        if (call != null) {
            call.window += increment;
        } else if (stream == 0) {
            sendWindow += increment;
        }
        resume();
    }

    private void resume() {
        if (blocked) {
            blocked = false;
            calls.values().forEach(Call::drain);
        }
    }

    /// Queues the header of a frame, and returns the buffer for its payload.
    private ByteBuffer frame(int type, int flags, int stream, int length) {
        out = withRoom(out, FRAME_HEADER + length);
        return out.putInt(length << 8 | type).put((byte) flags).putInt(stream);
    }

    static ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
        return buffer.remaining() >= bytes
                ? buffer
                : ByteBuffer.allocate(2 * (buffer.position() + bytes)).put(buffer.flip());
    }
}
