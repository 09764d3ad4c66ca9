package io.muster.grpc.client;

import static io.muster.grpc.client.FrameSocket.ACK;
import static io.muster.grpc.client.FrameSocket.CONTINUATION;
import static io.muster.grpc.client.FrameSocket.DATA;
import static io.muster.grpc.client.FrameSocket.END_HEADERS;
import static io.muster.grpc.client.FrameSocket.END_STREAM;
import static io.muster.grpc.client.FrameSocket.GOAWAY;
import static io.muster.grpc.client.FrameSocket.HEADERS;
import static io.muster.grpc.client.FrameSocket.MAX_PAYLOAD;
import static io.muster.grpc.client.FrameSocket.PADDED;
import static io.muster.grpc.client.FrameSocket.PING;
import static io.muster.grpc.client.FrameSocket.PRIORITY;
import static io.muster.grpc.client.FrameSocket.PUSH_PROMISE;
import static io.muster.grpc.client.FrameSocket.RST_STREAM;
import static io.muster.grpc.client.FrameSocket.SETTINGS;
import static io.muster.grpc.client.FrameSocket.WINDOW_UPDATE;

import io.muster.common.net.Deadline;
import io.muster.grpc.client.FrameSocket.Frame;
import io.muster.grpc.client.V3Channel.Reply.Status;
import io.muster.grpc.client.V3Channel.Unreachable;
import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The calls on one HTTP/2 connection, with their flow control. Thread-safe.
final class CallMultiplexer implements FrameSocket.Listener {
    /// How many bytes a member may send ahead on one call.
    static final int WINDOW = 4 << 20;

    private static final int DEFAULT_WINDOW = 65_535;
    private static final int CONNECTION_WINDOW = 4 * WINDOW;
    private static final int MAX_HEADER_BYTES = 1 << 20;
    private static final short ENABLE_PUSH = 2;
    private static final short MAX_CONCURRENT_STREAMS = 3;
    private static final short INITIAL_WINDOW_SIZE = 4;

    private final FrameSocket socket;
    private final HeaderCodec codec = new HeaderCodec();
    private final ByteArrayOutputStream headerBlock = new ByteArrayOutputStream();
    private final Map<Integer, MultiplexedCall> calls = new HashMap<>();
    private @Nullable Frame unfinishedHeaders;
    private boolean established;
    private boolean closed;
    // Why no call may begin. Those in progress continue after a GOAWAY.
    private @Nullable Unreachable refusal;
    private int nextStream = 1;
    private long maxCalls = Long.MAX_VALUE;
    private long callWindow = DEFAULT_WINDOW;
    private long sendWindow = DEFAULT_WINDOW;
    private int received;

    CallMultiplexer(EtcdAccess.Limits limits) {
        socket = new FrameSocket(this, limits);
    }

    /// Begins to connect.
    void connect(URI endpoint, @Nullable SSLContext tls) {
        greet(WINDOW);
        socket.start(endpoint, tls);
    }

    /// Begins on a connection that the caller has made, see [FrameSocket#adopt].
    ///
    /// @param window how many bytes the member may send ahead on one call
    void adopt(Socket tcp, Socket stream, int window, Runnable onClosed) {
        greet(window);
        socket.adopt(tcp, stream, onClosed);
    }

    private void greet(int window) {
        ByteBuffer settings = ByteBuffer.allocate(12);
        settings.putShort(ENABLE_PUSH).putInt(0).putShort(INITIAL_WINDOW_SIZE).putInt(window);
        socket.send(SETTINGS, 0, 0, settings.flip());
        socket.send(WINDOW_UPDATE, 0, CONNECTION_WINDOW - DEFAULT_WINDOW);
    }

    /// Takes no more calls, and closes the connection after the last one.
    synchronized void drain() {
        refuse(new Unreachable("the connection takes no more calls", true), Integer.MAX_VALUE);
    }

    /// Waits until the socket has accepted most of what was sent. The member's windows do not cover headers.
    void awaitRoom() throws InterruptedException {
        socket.awaitRoom();
    }

    synchronized boolean takesCalls() {
        return refusal == null;
    }

    boolean lacksHttp2() {
        return socket.lacksHttp2();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized boolean isConnecting() {
        return !established && refusal == null;
    }

    /// Waits for the handshake; empty if it succeeded.
    synchronized Optional<Unreachable> awaitReady(Deadline end) throws InterruptedException {
        while (isConnecting()) {
            if (!await(end)) {
                return Optional.of(new Unreachable("i/o timeout", false));
            }
        }
        return Optional.ofNullable(refusal);
    }

    /// Sends the headers of a call as soon as the member allows another one, or ends the call.
    synchronized void begin(MultiplexedCall call, ByteBuffer headers, Deadline end) throws InterruptedException {
        while (refusal == null && (!established || calls.size() >= maxCalls) && !end.hasPassed()) {
            var _ = await(end);
        }
        if (refusal != null || end.hasPassed()) {
            call.end(refusal != null ? unavailable(refusal) : CallStatus.TIMEOUT);
            return;
        }
        call.stream = nextStream;
        calls.put(call.stream, call);
        for (int type = HEADERS; headers.hasRemaining(); type = CONTINUATION) {
            ByteBuffer part = take(headers, MAX_PAYLOAD);
            socket.send(type, headers.hasRemaining() ? 0 : END_HEADERS, call.stream, part);
        }
        nextStream += 2;
        if (nextStream < 0) {
            refusal = new Unreachable("the connection has used up its stream IDs", true);
        }
    }

    /// Sends as the windows allow, and ends the call if they do not in time.
    synchronized void send(MultiplexedCall call, ByteBuffer data, boolean last, Deadline end)
            throws InterruptedException {
        while (data.hasRemaining() && calls.containsKey(call.stream)) {
            long allowed = Math.min(sendWindow, callWindow + call.extraWindow);
            if (allowed > 0) {
                ByteBuffer part = take(data, (int) Math.min(allowed, MAX_PAYLOAD));
                sendWindow -= part.remaining();
                call.extraWindow -= part.remaining();
                call.halfClosed = last && !data.hasRemaining();
                socket.send(DATA, call.halfClosed ? END_STREAM : 0, call.stream, part);
            } else if (!await(end)) {
                cancel(call, new Status("CANCELLED", "the member takes no requests"));
            }
        }
    }

    /// Ends the requests of a call.
    synchronized void halfClose(MultiplexedCall call) {
        if (calls.containsKey(call.stream) && !call.halfClosed) {
            call.halfClosed = true;
            socket.send(DATA, END_STREAM, call.stream, ByteBuffer.allocate(0));
        }
    }

    /// Lets the member send more bytes on a call.
    synchronized void grant(MultiplexedCall call, int bytes) {
        if (bytes > 0 && calls.containsKey(call.stream)) {
            socket.send(WINDOW_UPDATE, call.stream, bytes);
        }
    }

    /// Ends a call that the member has not ended.
    synchronized void cancel(MultiplexedCall call, Status status) {
        if (calls.containsKey(call.stream)) {
            socket.send(RST_STREAM, call.stream, CallStatus.CANCEL);
            end(call, status);
        }
    }

    @Override
    public synchronized boolean hasCalls() {
        return !calls.isEmpty();
    }

    @Override
    public synchronized void lost(Unreachable cause) {
        closed = true;
        socket.close();
        refuse(cause, 0);
    }

    @Override
    public synchronized void receive(Frame frame) throws ProtocolException {
        Frame headers = unfinishedHeaders;
        if (headers == null
                ? frame.type() == CONTINUATION || frame.type() == PUSH_PROMISE
                : frame.type() != CONTINUATION || frame.stream() != headers.stream()) {
            throw new ProtocolException("unexpected HTTP/2 frame of type " + frame.type());
        }
        ByteBuffer payload = frame.payload();
        MultiplexedCall call = calls.get(frame.stream());
        switch (frame.type()) {
            case DATA -> receiveData(frame, call);
            case HEADERS -> receiveHeaders(frame, frame, content(frame), call);
            case CONTINUATION -> receiveHeaders(headers == null ? frame : headers, frame, payload, call);
            case SETTINGS -> receiveSettings(frame);
            case GOAWAY -> refuse(new Unreachable("the member is closing the connection", false), payload.getInt());
            case RST_STREAM -> {
                if (call != null) {
                    end(call, call.afterReset(payload.getInt()));
                }
            }
            case PING -> {
                if (!frame.has(ACK)) {
                    socket.send(PING, ACK, 0, payload);
                }
            }
            case WINDOW_UPDATE -> {
                int bytes = payload.getInt() & Integer.MAX_VALUE;
                if (call != null) {
                    call.extraWindow += bytes;
                } else if (frame.stream() == 0) {
                    sendWindow += bytes;
                }
                notifyAll();
            }
            default -> {
                // HTTP/2 requires that unknown frames are ignored.
            }
        }
    }

    private void receiveSettings(Frame frame) {
        if (frame.has(ACK)) {
            return;
        }
        for (ByteBuffer settings = frame.payload(); settings.hasRemaining(); ) {
            short name = settings.getShort();
            long value = Integer.toUnsignedLong(settings.getInt());
            maxCalls = name == MAX_CONCURRENT_STREAMS ? value : maxCalls;
            callWindow = name == INITIAL_WINDOW_SIZE ? value : callWindow;
        }
        socket.send(SETTINGS, ACK, 0, ByteBuffer.allocate(0));
        established = true;
        notifyAll();
    }

    // The connection's window is reopened at once, so that a call that nobody reads does not block the others.
    private void receiveData(Frame frame, @Nullable MultiplexedCall call) {
        int size = frame.payload().remaining();
        received += size;
        if (received >= CONNECTION_WINDOW / 4) {
            socket.send(WINDOW_UPDATE, 0, received);
            received = 0;
        }
        if (call != null) {
            grant(call, call.receive(content(frame), size));
            if (frame.has(END_STREAM)) {
                finish(call, new Status("INTERNAL", "the response ended without a gRPC status"), true);
            }
        }
    }

    private void receiveHeaders(Frame first, Frame frame, ByteBuffer part, @Nullable MultiplexedCall call)
            throws ProtocolException {
        headerBlock.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
        if (headerBlock.size() > MAX_HEADER_BYTES) {
            throw new ProtocolException("the headers of the response exceed " + MAX_HEADER_BYTES + " bytes");
        }
        unfinishedHeaders = frame.has(END_HEADERS) ? null : first;
        if (unfinishedHeaders != null) {
            return;
        }
        // Also for a call that has ended, because the block may change the table.
        Map<String, String> fields = codec.decode(ByteBuffer.wrap(headerBlock.toByteArray()));
        headerBlock.reset();
        if (call != null && (first.has(END_STREAM) || !CallStatus.beginsResponse(fields))) {
            finish(call, CallStatus.of(fields), first.has(END_STREAM));
        }
    }

    // A stream counts against the member's limit until both sides have ended it.
    private void finish(MultiplexedCall call, Status status, boolean endedByMember) {
        if (call.halfClosed && endedByMember) {
            end(call, status);
        } else {
            cancel(call, status);
        }
    }

    private void end(MultiplexedCall call, Status status) {
        calls.remove(call.stream);
        call.end(status);
        closeIfDrained();
    }

    private void refuse(Unreachable cause, int lastServed) {
        refusal = refusal == null ? cause : refusal;
        for (MultiplexedCall call : List.copyOf(calls.values())) {
            if (call.stream > lastServed) {
                end(call, unavailable(cause));
            }
        }
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (refusal != null && calls.isEmpty()) {
            closed = true;
            socket.close();
        }
        notifyAll();
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private boolean await(Deadline end) throws InterruptedException {
        long left = end.limited() ? end.endNanos() - System.nanoTime() : Long.MAX_VALUE;
        TimeUnit.NANOSECONDS.timedWait(this, left);
        return left > 0;
    }

    private static Status unavailable(Unreachable cause) {
        return new Status("UNAVAILABLE", cause.reason());
    }

    // The payload of a DATA or HEADERS frame without padding and priority.
    private static ByteBuffer content(Frame frame) {
        ByteBuffer payload = frame.payload();
        int padding = frame.has(PADDED) ? payload.get() & 0xff : 0;
        int priority = frame.type() == HEADERS && frame.has(PRIORITY) ? 5 : 0;
        return payload.position(payload.position() + priority).limit(payload.limit() - padding);
    }

    private static ByteBuffer take(ByteBuffer bytes, int most) {
        ByteBuffer part = bytes.slice(bytes.position(), Math.min(most, bytes.remaining()));
        bytes.position(bytes.position() + part.remaining());
        return part;
    }
}
