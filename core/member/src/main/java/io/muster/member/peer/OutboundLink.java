package io.muster.member.peer;

import io.muster.common.os.HeapShare;
import io.muster.common.os.Reason;
import io.muster.host.process.LogFields;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection on which this member sends to one other member. It is opened again whenever it breaks.
///
/// A sender writes to the socket itself, which saves a thread switch per frame. The link's own thread
/// connects, writes the bytes that the socket did not accept at once, and reads the return path. It also detects
/// that the other side has closed the connection, or has not acknowledged anything for too long
/// ([LinkAcknowledgements]). A frame is sent at most once: waiting frames are dropped when the connection breaks, and
/// Raft sends its requests again. When the cluster secret is rotated, the connection is replaced without a loss.
final class OutboundLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundLink.class);
    private static final long WAITING_BYTES_MAX = 64 << 20;
    private static final long WAITING_BYTES_OF_ALL = HeapShare.PEER_FRAMES.bytes();
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long LONGEST_PAUSE_MILLIS = 500;
    private static final long LOOK_MILLIS = 500;

    private final long peer;
    private final IntSupplier links;
    private final LinkDialer dialler;
    private final LinkProbe probe;
    private final Supplier<List<String>> peerUrls;
    private final Duration patience;
    private final Runnable onVersion;
    private final Supplier<@Nullable Greeting> greeting;
    private final Supplier<Consumer<ByteBuffer>> returned;
    private final Selector selector;
    private final Thread thread;
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private @Nullable LinkChannel wire;
    private @Nullable Greeting greeted;
    // Whether frames wait for the next connection.
    private boolean held;
    private LinkAcknowledgements acknowledgements;
    private volatile boolean connected;
    private volatile boolean called;
    private volatile int version;
    private volatile boolean closed;
    private final Set<String> faults = new HashSet<>();

    /// @param links the number of links that share the memory for waiting frames
    /// @param peerUrls the addresses to connect to, requested for each attempt
    /// @param patience how long an expected acknowledgement may take before the link connects again
    /// @param onVersion called when a connection is up and its [#version] is known
    /// @param returned gives the receiver of the frames on a new connection's return path
    OutboundLink(
            long peer,
            IntSupplier links,
            LinkDialer dialler,
            LinkProbe probe,
            Supplier<List<String>> peerUrls,
            Duration patience,
            Runnable onVersion,
            Supplier<@Nullable Greeting> greeting,
            Supplier<Consumer<ByteBuffer>> returned)
            throws IOException {
        this.returned = returned;
        this.onVersion = onVersion;
        this.greeting = greeting;
        this.peer = peer;
        this.links = links;
        this.dialler = dialler;
        this.probe = probe;
        this.peerUrls = peerUrls;
        this.patience = patience;
        this.acknowledgements = new LinkAcknowledgements(patience);
        this.selector = Selector.open();
        this.thread = Thread.ofPlatform()
                .name("peer-" + Long.toHexString(peer))
                .daemon()
                .unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    boolean isConnected() {
        return connected;
    }

    /// See [PeerLinks#versionOf].
    int version() {
        return version;
    }

    /// Sends a frame, with its length first. Returns false when it was dropped. Never blocks.
    boolean send(ByteBuffer frame) {
        lock.lock();
        try {
            LinkChannel to = wire;
            long most = Math.min(WAITING_BYTES_MAX, WAITING_BYTES_OF_ALL / Math.max(1, links.getAsInt()));
            if (to == null || waitingBytes > most) {
                return false;
            }
            greet(to);
            write(to, frame);
            return true;
        } catch (IOException e) {
            selector.wakeup();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /// Connects at once instead of after the pause, because the other side has just shown that it is
    /// reachable.
    void nudge() {
        if (!connected) {
            selector.wakeup();
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        LinkChannel open;
        lock.lock();
        try {
            open = wire;
        } finally {
            lock.unlock();
        }
        closeQuietly(open);
    }

    private void greet(LinkChannel to) throws IOException {
        lock.lock();
        try {
            Greeting current = greeting.get();
            if (current != null && !current.equals(greeted)) {
                write(to, current.frame());
                greeted = current;
            }
        } finally {
            lock.unlock();
        }
    }

    private void write(LinkChannel to, ByteBuffer frame) throws IOException {
        if (waiting.isEmpty() && !held) {
            to.write(frame);
            acknowledgements.sent(System.nanoTime());
        }
        if (frame.hasRemaining()) {
            waiting.add(frame);
            waitingBytes += frame.remaining();
            selector.wakeup();
        } else if (!to.isSent()) {
            selector.wakeup();
        }
    }

    /// Whether the member has responded to a hello, or each of its peer URLs has failed once.
    boolean hasCalled() {
        return called;
    }

    private void run() {
        long pauseMillis = FIRST_PAUSE_MILLIS;
        int attempt = 0;
        try (Selector own = selector) {
            while (!closed) {
                try {
                    List<String> urls = peerUrls.get();
                    if (urls.isEmpty()) {
                        throw new IOException("it has no peer URL");
                    }
                    serve(urls.get(attempt++ % urls.size()));
                } catch (IOException | IllegalArgumentException e) {
                    if (connected) {
                        pauseMillis = FIRST_PAUSE_MILLIS;
                    }
                    down(e);
                    called |= attempt >= peerUrls.get().size();
                }
                if (!closed) {
                    own.select(pauseMillis);
                    pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
                }
            }
        } catch (IOException e) {
            LOG.error("link to peer {} stopped: {}", Long.toHexString(peer), Reason.of(e));
        }
    }

    private void serve(String url) throws IOException {
        LinkChannel next = dialler.dial(url);
        while (next != null) {
            next = serve(url, next);
        }
    }

    // Returns the connection that replaces this one; null when the link is closed.
    private @Nullable LinkChannel serve(String url, LinkChannel dialled) throws IOException {
        LinkChannel successor = null;
        long checked = System.nanoTime();
        try {
            SelectionKey key = dialled.channel().register(selector, SelectionKey.OP_READ);
            ReturnReader back = new ReturnReader(dialled, announced -> version = announced, returned.get());
            // The first acknowledgement came with the welcome. If TLS has buffered it, the selector cannot tell.
            boolean acknowledged = back.read();
            up(url, dialled, acknowledged);
            called = true;
            onVersion.run();
            while (!closed) {
                greet(dialled);
                back.invite(this::send);
                probe.connected();
                if (System.nanoTime() - checked >= LOOK_MILLIS * 1_000_000) {
                    checked = System.nanoTime();
                    if (successor != null && !dialled.isTrusted()) {
                        throw new IOException("its CA is no longer trusted");
                    }
                    if (successor == null && dialled.isOutdated()) {
                        successor = dialler.dial(url);
                        checked = System.nanoTime();
                    }
                }
                if (successor != null && holdFrames(dialled)) {
                    drain(dialled, key, back);
                    LinkChannel next = successor;
                    successor = null;
                    return next;
                }
                selector.select(LOOK_MILLIS);
                selector.selectedKeys().clear();
                if (isDeaf(key.isReadable() && back.read())) {
                    // Unsent bytes of this connection must not arrive after those of the next one.
                    dialled.channel().setOption(StandardSocketOptions.SO_LINGER, 0);
                    dialled.channel().close();
                    throw new IOException("it has acknowledged nothing for " + patience.toMillis() + " ms");
                }
                key.interestOps(
                        writeWaiting(dialled) ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            }
            return null;
        } catch (CancelledKeyException e) {
            throw new IOException("the connection broke", e);
        } finally {
            closeQuietly(dialled);
            closeQuietly(successor);
        }
    }

    // Possible only between two frames.
    private boolean holdFrames(LinkChannel old) {
        lock.lock();
        try {
            held = waiting.isEmpty() && old.isSent();
            if (held) {
                greeted = null;
            }
            return held;
        } finally {
            lock.unlock();
        }
    }

    // The other side closes once it has read everything. A frame on the next connection would make it close earlier.
    private void drain(LinkChannel old, SelectionKey key, ReturnReader back) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        key.interestOps(SelectionKey.OP_READ);
        old.channel().shutdownOutput();
        try {
            while (!closed && System.nanoTime() - deadline < 0) {
                var _ = back.read();
                selector.select(LOOK_MILLIS);
                selector.selectedKeys().clear();
            }
        } catch (EOFException | ClosedChannelException _) {
            return;
        }
        throw new IOException("it has not closed the replaced connection");
    }

    private boolean isDeaf(boolean received) {
        lock.lock();
        try {
            long now = System.nanoTime();
            if (received) {
                acknowledgements.received(now);
            }
            return acknowledgements.isMissing(now);
        } finally {
            lock.unlock();
        }
    }

    // Returns whether everything has been written.
    private boolean writeWaiting(LinkChannel to) throws IOException {
        lock.lock();
        try {
            if (!to.isSent()) {
                to.write(ByteBuffer.allocate(0));
            }
            for (ByteBuffer next = waiting.peek(); next != null; next = waiting.peek()) {
                waitingBytes -= to.write(next);
                acknowledgements.sent(System.nanoTime());
                if (next.hasRemaining()) {
                    return false;
                }
                waiting.remove();
            }
            return to.isSent();
        } finally {
            lock.unlock();
        }
    }

    private void up(String url, LinkChannel dialled, boolean acknowledged) {
        lock.lock();
        try {
            wire = dialled;
            greeted = null;
            if (held) {
                held = false;
                selector.wakeup();
            }
            acknowledgements = new LinkAcknowledgements(patience);
            if (acknowledged) {
                acknowledgements.received(System.nanoTime());
            }
            connected = true;
        } finally {
            lock.unlock();
        }
        faults.clear();
        // Bitnami's entrypoint waits for this line of etcd's.
        LOG.info(
                "established TCP streaming connection with remote peer {}",
                LogFields.of("remote-peer-id", Long.toHexString(peer)).and("url", url));
    }

    private void down(Exception fault) {
        lock.lock();
        try {
            wire = null;
            connected = false;
            version = 0;
            waiting.clear();
            waitingBytes = 0;
        } finally {
            lock.unlock();
        }
        if (!closed) {
            probe.failed();
        }
        String message = Reason.of(fault);
        if (!closed && faults.add(message)) {
            LOG.warn("peer link down peer={} reason=\"{}\"", Long.toHexString(peer), message);
            if (Hello.namesOtherCluster(message)) {
                LOG.warn(
                        "a remote peer has refused this member {}",
                        LogFields.of("remote-peer-id", Long.toHexString(peer)).and("error", "cluster ID mismatch"));
            }
        }
    }

    private static void closeQuietly(@Nullable LinkChannel wire) {
        if (wire != null) {
            try {
                wire.close();
            } catch (IOException e) {
                LOG.debug("closing a link: {}", Reason.of(e));
            }
        }
    }
}
