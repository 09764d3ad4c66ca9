package io.muster.http.server;

import io.muster.host.process.ListenSockets;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.jspecify.annotations.Nullable;

/// A connector on a TCP or Unix socket that its caller binds. Jetty's own connector for Unix sockets takes no bound
/// socket and has other end points, so the limits of a port would not apply to it.
public class ChannelConnector extends ServerConnector {
    private final HttpServerSetup.SocketSource source;
    private final Doorway doorway;
    private final Semaphore accepting = new Semaphore(1, true);
    private volatile @Nullable ServerSocketChannel channel;
    private volatile boolean unix;

    /// @param executor null for the server's
    /// @param selectors -1 for Jetty's default
    public ChannelConnector(
            Server server,
            @Nullable Executor executor,
            int selectors,
            PortUsage usage,
            HttpServerSetup.SocketSource source,
            ConnectionFactory... protocols) {
        super(server, executor, null, null, 1, selectors, protocols);
        this.source = source;
        this.doorway = new Doorway(usage);
    }

    @Override
    protected void doStart() throws Exception {
        getSelectorManager().addEventListener(doorway);
        super.doStart();
    }

    @Override
    public void open() throws IOException {
        if (channel == null) {
            ServerSocketChannel opened = source.open();
            channel = opened;
            unix = opened.getLocalAddress() instanceof UnixDomainSocketAddress;
        }
        if (!unix) {
            super.open();
        }
    }

    @Override
    protected ServerSocketChannel openAcceptChannel() {
        return Objects.requireNonNull(channel);
    }

    @Override
    public boolean isOpen() {
        return unix ? openAcceptChannel().isOpen() : super.isOpen();
    }

    @Override
    public void accept(int acceptor) throws IOException {
        accepting.acquireUninterruptibly();
        try {
            if (unix) {
                SocketChannel accepted = openAcceptChannel().accept();
                accepted.configureBlocking(false);
                getSelectorManager().accept(accepted);
            } else {
                super.accept(acceptor);
            }
        } finally {
            accepting.release();
        }
    }

    @Override
    public void close() {
        if (unix) {
            ListenSockets.close(openAcceptChannel());
        }
        super.close();
        awaitAcceptor();
    }

    // Jetty interrupts the acceptor next. The JDK would then drop a just accepted socket without closing it.
    private void awaitAcceptor() {
        try {
            if (accepting.tryAcquire(1, TimeUnit.SECONDS)) {
                accepting.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
