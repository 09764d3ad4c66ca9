package io.muster.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Forwards TCP connections to a loopback port, and can lose, delay or split their bytes.
public final class TcpRelay implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final ServerSocket listener;
    private final int[] targets;
    private int turn;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Socket> dead = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);
    private volatile @Nullable Chopping chopping;
    private volatile @Nullable String trigger;
    private volatile @Nullable String refused;
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean muted;
    private volatile boolean cut;

    private record Chopping(long seed, int receiveBytes) {}

    /// Listens on a port, or on any free one for 0. Several targets get the connections in turn.
    public TcpRelay(int port, int... targets) throws IOException {
        this.listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        this.targets = targets.clone();
        Thread.startVirtualThread(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    /// Forwards later connections in writes of random sizes.
    ///
    /// @param receiveBytes the socket buffer for responses, which limits what the target can send during a stall
    public void chop(long seed, int receiveBytes) {
        chopping = new Chopping(seed, receiveBytes);
    }

    /// Delays each direction of later connections, without limiting its rate.
    public TcpRelay delay(Duration oneWay) {
        delay = oneWay;
        return this;
    }

    /// Stops reading from both sides until [#resume].
    public void stall() {
        resumed = new CompletableFuture<>();
    }

    public void resume() {
        resumed.complete(true);
    }

    /// Drops all further responses.
    public void mute() {
        muted = true;
    }

    /// Forwards the first request that contains a text, but drops its response and all further ones.
    public TcpRelay muteAfter(String text) {
        trigger = text;
        return this;
    }

    /// Closes each connection on which a read has this text, without forwarding it.
    public TcpRelay closeAt(String text) {
        refused = text;
        return this;
    }

    public boolean isMuted() {
        return muted;
    }

    /// Drops all bytes of the current connections, and of those opened before [#heal]. They stay open and silent.
    public void cut() {
        cut = true;
        dead.addAll(open);
    }

    /// Lets new connections work again.
    public void heal() {
        cut = false;
    }

    /// Closes all connections and refuses new ones.
    public void breakConnections() throws IOException {
        listener.close();
        open.forEach(TcpRelay::closeQuietly);
    }

    @Override
    public void close() throws IOException {
        resume();
        breakConnections();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                serve(listener.accept());
            } catch (IOException e) {
                // The relay is closed, or the target is down.
            }
        }
        // A connection may have been accepted during the close.
        open.forEach(TcpRelay::closeQuietly);
    }

    private void serve(Socket client) throws IOException {
        Socket server = new Socket();
        Set<Socket> both = Set.of(client, server);
        open.addAll(both);
        if (cut) {
            dead.addAll(both);
        }
        Chopping chops = chopping;
        if (chops != null) {
            server.setReceiveBufferSize(chops.receiveBytes());
        }
        server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targets[turn++ % targets.length]));
        Thread.startVirtualThread(
                () -> forward(client, server, true, chops == null ? null : new Random(~chops.seed())));
        Thread.startVirtualThread(
                () -> forward(server, client, false, chops == null ? null : new Random(chops.seed())));
    }

    private void forward(Socket from, Socket to, boolean requests, @Nullable Random sizes) {
        StringBuilder seen = new StringBuilder();
        byte[] buffer = new byte[BUFFER_BYTES];
        long delayNanos = delay.toNanos();
        try (ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().factory())) {
            to.setTcpNoDelay(true);
            int count;
            while ((count = from.getInputStream().read(buffer, 0, nextSize(sizes))) > 0) {
                resumed.join();
                String last = refused;
                if (requests
                        && last != null
                        && new String(buffer, 0, count, StandardCharsets.ISO_8859_1).contains(last)) {
                    break;
                }
                String text = trigger;
                if (requests && text != null) {
                    seen.append(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                    if (seen.indexOf(text) >= 0) {
                        mute();
                    }
                }
                if (!dead.contains(from) && (requests || !muted)) {
                    byte[] bytes = Arrays.copyOf(buffer, count);
                    if (delayNanos == 0) {
                        to.getOutputStream().write(bytes);
                    } else {
                        var _ = later.schedule(
                                () -> {
                                    to.getOutputStream().write(bytes);
                                    return bytes.length;
                                },
                                delayNanos,
                                TimeUnit.NANOSECONDS);
                    }
                }
            }
        } catch (IOException e) {
            // One side has closed.
        }
        if (!dead.contains(from)) {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private static int nextSize(@Nullable Random sizes) {
        return sizes == null ? BUFFER_BYTES : 1 + sizes.nextInt(1 << sizes.nextInt(16));
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is released anyway.
        }
    }
}
