package io.muster.member.peer;

import io.muster.common.os.Reason;
import io.muster.host.process.ListenSockets;
import io.muster.http.server.ChannelConnector;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.PortUsage;
import io.muster.http.server.SlowClientCheck;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The listener for peers. Each address serves both links and peer HTTP.
final class PeerListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerListener.class);

    private final Server server;

    private PeerListener(Server server) {
        this.server = server;
    }

    /// Listens on all addresses or on none.
    ///
    /// @throws ListenFailure naming the address that is not available
    static PeerListener open(PeerSettings settings, LinkAcceptor links, PeerSearch search) {
        List<PeerPort.Listen> addresses = settings.port().listen();
        PortUsage usage = PortUsage.ofSidePort(settings.port().clientTimeout());
        QueuedThreadPool threads = new QueuedThreadPool(8 + 2 * addresses.size(), 2);
        threads.setName("peer-port");
        threads.setReservedThreads(0);
        threads.setDaemon(true);
        Server server = new Server(threads);
        // Shared, so that more addresses do not take more file descriptors.
        ProtocolDetector detector = new ProtocolDetector(links, usage.patience());
        for (PeerPort.Listen listen : addresses) {
            List<ConnectionFactory> protocols = new ArrayList<>(List.of(detector, HttpServerSetup.protocol(usage)));
            if (listen.tls() != null) {
                protocols.addFirst(listen.tls().before(protocols.getFirst().getProtocol()));
            }
            server.addConnector(new ChannelConnector(
                    server,
                    null,
                    1,
                    usage,
                    () -> ListenSockets.bind(listen.address()),
                    protocols.toArray(ConnectionFactory[]::new)));
        }
        server.setHandler(PeerHttp.of(settings, usage, search));
        for (int i = 0; i < addresses.size(); i++) {
            open(
                    server,
                    (ServerConnector) server.getConnectors()[i],
                    addresses.get(i).address());
        }
        try {
            server.start();
        } catch (Exception e) {
            stop(server);
            throw new ListenFailure("cannot serve peers on " + places(addresses) + ": " + Reason.of(e), e);
        }
        for (var connector : server.getConnectors()) {
            SlowClientCheck.start(connector, usage);
        }
        LOG.info("listening for peers addresses={}", places(addresses));
        return new PeerListener(server);
    }

    @Override
    public void close() {
        stop(server);
    }

    private static List<SocketAddress> places(List<PeerPort.Listen> addresses) {
        return addresses.stream().map(PeerPort.Listen::address).toList();
    }

    private static void open(Server server, ServerConnector connector, SocketAddress address) {
        try {
            connector.open();
        } catch (Exception e) {
            stop(server);
            String reason = e instanceof UnresolvedAddressException ? "unknown host" : e.getMessage();
            String place = address instanceof InetSocketAddress inet
                    ? inet.getHostString() + ":" + inet.getPort()
                    : address.toString();
            throw new ListenFailure(
                    "cannot listen for peers on " + place + ": " + reason
                            + "; stop what uses it, or choose another address with --listen-peer-urls",
                    e);
        }
    }

    private static void stop(Server server) {
        try {
            for (var connector : server.getConnectors()) {
                if (connector instanceof ServerConnector open) {
                    open.close();
                }
            }
            server.stop();
        } catch (Exception e) {
            LOG.warn("the peer port did not close cleanly: {}", Reason.of(e));
        }
    }
}
