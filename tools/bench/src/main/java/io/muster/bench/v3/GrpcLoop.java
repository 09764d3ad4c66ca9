package io.muster.bench.v3;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Drives [GrpcConnection]s on the calling thread. Neither class is thread-safe.
public final class GrpcLoop implements AutoCloseable {
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);

    private final Selector selector;
    private final List<SelectionKey> keys = new ArrayList<>();
    private final List<SelectionKey> ready = new ArrayList<>();

    public GrpcLoop() throws IOException {
        selector = Selector.open();
    }

    /// Opens a connection to a client URL. An `https` URL must be that of a cluster with the [Credentials].
    public GrpcConnection connect(String url) throws IOException {
        URI uri = URI.create(url);
        SocketChannel socket = SocketChannel.open(new InetSocketAddress(uri.getHost(), uri.getPort()));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        GrpcConnection connection;
        try {
            connection = new GrpcConnection(url, url.startsWith("https:") ? GrpcTls.open(socket) : socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        socket.configureBlocking(false);
        keys.add(socket.register(selector, SelectionKey.OP_READ, connection));
        return connection;
    }

    /// Sends what is queued, waits for input and passes it to the listeners.
    ///
    /// @return false if nothing happened within the timeout
    /// @throws IOException if a connection is lost
    public boolean poll(Duration timeout) throws IOException {
        for (SelectionKey key : keys) {
            boolean flushed = ((GrpcConnection) key.attachment()).flush();
            key.interestOps(flushed ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        }
        ready.clear();
        selector.select(ready::add, Math.max(1, timeout.toMillis()));
        for (SelectionKey key : ready) {
            if (key.isReadable()) {
                ((GrpcConnection) key.attachment()).read();
            }
        }
        return !ready.isEmpty();
    }

    /// Polls until a condition holds that the listeners bring about.
    ///
    /// @throws IOException if a connection is lost, or nothing arrives for a minute
    public void pollUntil(BooleanSupplier done) throws IOException {
        while (!done.getAsBoolean()) {
            if (!poll(SILENCE_LIMIT)) {
                throw new IOException("no response within " + SILENCE_LIMIT.toSeconds() + " s");
            }
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (SelectionKey key : keys) {
            key.channel().close();
        }
    }
}
