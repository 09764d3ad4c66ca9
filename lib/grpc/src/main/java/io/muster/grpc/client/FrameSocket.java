package io.muster.grpc.client;

import io.muster.common.net.Deadline;
import io.muster.common.net.TcpDialer;
import io.muster.common.net.UnixSocket;
import io.muster.common.os.Reason;
import io.muster.grpc.client.V3Channel.Unreachable;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A connection that carries HTTP/2 frames (RFC 9113). One thread dials and reads, and another writes, so that a
/// stalled member holds up neither a caller nor the keepalive. Thread-safe.
final class FrameSocket {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PUSH_PROMISE = 5;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    static final int ACK = 1;
    static final int END_STREAM = 1;
    static final int END_HEADERS = 4;
    static final int PADDED = 8;
    static final int PRIORITY = 32;

    /// The size that every peer accepts, and the default limit for its own frames.
    static final int MAX_PAYLOAD = 1 << 14;

    private static final int HEAD_BYTES = 9;
    private static final byte[] END = new byte[0];

    // Servers disconnect clients that ping more often.
    private static final int MIN_SILENCE_MILLIS = 10_000;

    // They also forbid pings without a call. The first call after a silence must not wait out its timeout for one.
    private static final int IDLE_CHECK_MILLIS = 1000;

    // A proxy has a connection for each client, so these are small.
    private static final int ADOPTED_BUFFER_BYTES = 4 << 10;
    private static final int BACKLOG_BYTES = 2 * MAX_PAYLOAD;

    private final Listener listener;
    private final EtcdAccess.Limits limits;
    private final BlockingQueue<byte[]> unsent = new LinkedBlockingQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Object room = new Object();
    private volatile @Nullable Socket tcp;
    private volatile boolean closed;
    private volatile boolean otherProtocol;

    // Of the reading thread.
    private boolean established;

    record Frame(int type, int flags, int stream, ByteBuffer payload) {
        boolean has(int flag) {
            return (flags & flag) != 0;
        }
    }

    /// Called on the reading thread.
    interface Listener {
        void receive(Frame frame) throws IOException;

        boolean hasCalls();

        void lost(Unreachable cause);
    }

    private interface Opening {
        Socket open() throws IOException;
    }

    FrameSocket(Listener listener, EtcdAccess.Limits limits) {
        this.listener = listener;
        this.limits = limits;
        queue("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    /// Connects in the background.
    ///
    /// @param tls null for none
    void start(URI endpoint, @Nullable SSLContext tls) {
        daemon("grpc client reader", () -> run(() -> dial(endpoint, tls), 4 * MAX_PAYLOAD, FrameSocket::daemon));
    }

    /// Uses a connection that the caller has made, on virtual threads.
    ///
    /// @param stream `tcp` or the TLS on it, with a timeout for the member's first frame
    void adopt(Socket tcp, Socket stream, Runnable onClosed) {
        this.tcp = tcp;
        virtual("grpc relay reader", () -> {
            try {
                run(() -> stream, ADOPTED_BUFFER_BYTES, FrameSocket::virtual);
            } finally {
                onClosed.run();
            }
        });
    }

    /// Whether the member has responded, but not in HTTP/2.
    boolean lacksHttp2() {
        return otherProtocol;
    }

    /// Waits until few bytes are queued, or the connection is closed.
    void awaitRoom() throws InterruptedException {
        synchronized (room) {
            while (unsentBytes.get() > BACKLOG_BYTES && !closed) {
                room.wait();
            }
        }
    }

    private void queue(byte[] bytes) {
        unsentBytes.addAndGet(bytes.length);
        unsent.add(bytes);
    }

    private void announceRoom() {
        synchronized (room) {
            room.notifyAll();
        }
    }

    /// Queues a frame.
    void send(int type, int flags, int stream, ByteBuffer payload) {
        queue(ByteBuffer.allocate(HEAD_BYTES + payload.remaining())
                .putInt(payload.remaining() << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array());
    }

    /// Queues a frame whose payload is one number.
    void send(int type, int stream, int number) {
        send(type, 0, stream, ByteBuffer.allocate(4).putInt(0, number));
    }

    // Closing the TLS socket instead would wait for a blocked write.
    void close() {
        closed = true;
        unsent.add(END);
        announceRoom();
        Socket socket = tcp;
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            // It is unusable either way.
        }
    }

    private void run(Opening opening, int bufferBytes, BiConsumer<String, Runnable> threads) {
        Unreachable cause = new Unreachable("the connection was closed", true);
        try {
            Socket socket = opening.open();
            InputStream in = new BufferedInputStream(socket.getInputStream(), bufferBytes);
            OutputStream out = new BufferedOutputStream(socket.getOutputStream(), bufferBytes);
            threads.accept("grpc client writer", () -> write(out));
            while (!closed) {
                listener.receive(readFrame(socket, in));
            }
        } catch (IOException | RuntimeException e) {
            cause = closed ? cause : describe(e);
        } finally {
            listener.lost(cause);
            close();
        }
    }

    /// The unresolved host of a URL, with its port or that of its scheme.
    static InetSocketAddress address(URI endpoint) {
        // URI parses no host name with an underscore, which containers often have.
        String authority = endpoint.getRawAuthority();
        authority = authority.substring(authority.lastIndexOf('@') + 1);
        int colon = authority.indexOf(':', authority.indexOf(']') + 1);
        String host = colon < 0 ? authority : authority.substring(0, colon);
        String port = colon < 0 ? "" : authority.substring(colon + 1);
        return InetSocketAddress.createUnresolved(
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                !port.isEmpty() ? Integer.parseInt(port) : "https".equals(endpoint.getScheme()) ? 443 : 80);
    }

    private Socket dial(URI endpoint, @Nullable SSLContext tls) throws IOException {
        InetSocketAddress address = address(endpoint);
        String host = address.getHostString();
        String file = EtcdAccess.socketFile(endpoint);
        Socket socket = file == null
                ? TcpDialer.dial(host, address.getPort(), limits.connect())
                : UnixSocket.dial(file, host, null, Deadline.NONE);
        tcp = socket;
        Deadline handshake = Deadline.in(limits.connect().plus(limits.answer()));
        socket.setSoTimeout(handshake.millisLeft());
        return tls == null || closed
                ? socket
                : TcpDialer.secured(tls.getSocketFactory(), socket, host, handshake, "h2");
    }

    private Frame readFrame(Socket socket, InputStream in) throws IOException {
        ByteBuffer head = read(socket, in, HEAD_BYTES);
        int length = head.getInt(0) >>> 8;
        int type = head.get(3) & 0xff;
        if (!established) {
            if (type != SETTINGS || length > MAX_PAYLOAD) {
                otherProtocol = true;
                throw new EOFException();
            }
            established = true;
            socket.setSoTimeout(silenceMillis());
        }
        if (length > MAX_PAYLOAD) {
            throw new ProtocolException("an HTTP/2 frame of " + length + " bytes exceeds the limit");
        }
        return new Frame(type, head.get(4), head.getInt(5) & Integer.MAX_VALUE, read(socket, in, length));
    }

    private ByteBuffer read(Socket socket, InputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        boolean silent = false;
        boolean pinged = false;
        for (int done = 0; done < length; ) {
            try {
                int count = in.read(bytes, done, length - done);
                if (count < 0) {
                    throw new EOFException();
                }
                if (!established && bytes[0] == TcpDialer.TLS_ALERT) {
                    throw new ProtocolException(TcpDialer.TLS_EXPECTED);
                }
                done += count;
                if (silent) {
                    silent = false;
                    pinged = false;
                    socket.setSoTimeout(silenceMillis());
                }
            } catch (SocketTimeoutException e) {
                if (pinged || !established) {
                    throw e;
                }
                silent = true;
                pinged = listener.hasCalls();
                if (pinged) {
                    send(PING, 0, 0, ByteBuffer.allocate(8));
                }
                socket.setSoTimeout(pinged ? millis(limits.ping(), 1) : IDLE_CHECK_MILLIS);
            }
        }
        return ByteBuffer.wrap(bytes);
    }

    private void write(OutputStream out) {
        try {
            for (byte[] bytes = unsent.take(); !closed; bytes = unsent.take()) {
                out.write(bytes);
                long left = unsentBytes.addAndGet(-bytes.length);
                if (left <= BACKLOG_BYTES && left + bytes.length > BACKLOG_BYTES) {
                    announceRoom();
                }
                if (unsent.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException e) {
            // The reader fails as well, and may first get the member's reason, such as a TLS alert.
        }
    }

    private Unreachable describe(Exception failure) {
        if (tcp == null) {
            Throwable cause = failure.getCause();
            String reason = cause == null
                    ? "no such host"
                    : cause instanceof SocketTimeoutException ? "i/o timeout" : Reason.of(cause);
            return new Unreachable(reason.toLowerCase(Locale.ROOT), false);
        }
        if (failure instanceof SocketTimeoutException) {
            return new Unreachable(established ? "no response to a keepalive ping" : "i/o timeout", false);
        }
        if (failure instanceof EOFException) {
            return new Unreachable(
                    established
                            ? "the member closed the connection"
                            : "the response is not HTTP/2; check the URL's scheme, and that the member serves v3",
                    true,
                    failure);
        }
        return new Unreachable(Reason.of(failure), true, failure);
    }

    private int silenceMillis() {
        return millis(limits.silence(), MIN_SILENCE_MILLIS);
    }

    private static int millis(Duration time, int least) {
        return Math.clamp(time.toMillis(), least, Integer.MAX_VALUE);
    }

    private static void virtual(String name, Runnable work) {
        Thread.ofVirtual().name(name).start(work);
    }

    private static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }
}
