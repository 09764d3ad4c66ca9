package io.muster.discovery.edge;

import io.javalin.config.JavalinConfig;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientSockets;
import io.muster.http.server.Http2Service;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.PortUsage;
import io.muster.http.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The listening sockets of the server: all configured ones, or none.
///
/// They open only when the server is ready to answer. Nodes retry for as long as connections are refused. They
/// give up on a server that accepts a connection and stays silent for 5 seconds.
public final class Listeners implements AutoCloseable {
    private final List<Listener> listeners = new ArrayList<>();
    private final @Nullable ServerTls tls;

    private static final class Listener {
        private final String host;
        private final boolean secure;
        private final HttpServerSetup.SocketSource socketSource;
        private volatile @Nullable ServerSocketChannel socket;

        Listener(String host, boolean secure, HttpServerSetup.SocketSource socketSource) {
            this.host = host;
            this.secure = secure;
            this.socketSource = socketSource;
        }

        ServerSocketChannel open() throws IOException {
            ServerSocketChannel opened = socketSource.open();
            socket = opened;
            return opened;
        }

        int port() {
            ServerSocketChannel open = socket;
            if (open == null) {
                throw new IllegalStateException("nobody listens at " + host + " yet");
            }
            return open.socket().getLocalPort();
        }

        private String bracketed(String name) {
            return name.contains(":") ? "[" + name + "]" : name;
        }

        // The notation of the flag: a scheme only for TLS.
        String address() {
            return (secure ? "https://" : "") + bracketed(host) + ":" + port();
        }

        // No client can connect to an unspecified address. The loopback address always works on this machine.
        String url() {
            boolean unspecified = host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
            String name = unspecified ? InetAddress.getLoopbackAddress().getHostAddress() : host;
            return (secure ? "https://" : "http://") + bracketed(name) + ":" + port();
        }

        void close() {
            ServerSocketChannel open = socket;
            if (open != null) {
                ClientSockets.close(open);
            }
        }
    }

    private Listeners(@Nullable ServerTls tls) {
        this.tls = tls;
    }

    /// Checks that every configured address and file can be used. A port in use thus stops the start before
    /// anything is written.
    ///
    /// @throws StartFailure naming the first address or file that cannot be used
    public static Listeners prepare(EdgeConfig config) throws StartFailure {
        Listeners all = new Listeners(tls(config));
        for (ListenAddress address : config.listen()) {
            ClientSockets.close(bind(address));
            all.listeners.add(new Listener(address.endpoint().host(), address.secure(), () -> opened(address)));
        }
        if (config.inheritsSocket()) {
            ServerSocketChannel socket = SystemdSocket.take();
            all.listeners.add(new Listener(host(socket), config.tls().isPresent(), () -> socket));
        }
        return all;
    }

    /// Makes the HTTP server open these sockets when it starts. It also closes them.
    ///
    /// @param usage the limits of all sockets together
    /// @param http2 serves the clients that speak HTTP/2
    public void serve(JavalinConfig config, PortUsage usage, Http2Service http2) {
        List<HttpServerSetup.Listener> httpListeners = listeners.stream()
                .map(listener -> new HttpServerSetup.Listener(listener::open, listener.secure ? tls : null))
                .toList();
        HttpServerSetup.listen(config, httpListeners, usage, http2);
    }

    /// The port of the first socket.
    public int port() {
        return listeners.getFirst().port();
    }

    /// A URL for the first socket, without a final slash. It works from this machine.
    public String url() {
        return listeners.getFirst().url();
    }

    /// The address of each socket, in the notation of the flag.
    public List<String> addresses() {
        return listeners.stream().map(Listener::address).toList();
    }

    /// Closes sockets that were never served.
    @Override
    public void close() {
        listeners.forEach(Listener::close);
    }

    private static ServerSocketChannel bind(ListenAddress address) throws StartFailure {
        return ClientSockets.bind(address.endpoint(), "addr");
    }

    private static ServerSocketChannel opened(ListenAddress address) throws IOException {
        try {
            return bind(address);
        } catch (StartFailure taken) {
            throw new IOException(taken.getMessage(), taken);
        }
    }

    private static @Nullable ServerTls tls(EdgeConfig config) throws StartFailure {
        if (config.tls().isEmpty()) {
            return null;
        }
        try {
            return ServerTls.of(config.tls().get(), config.clientCertAuth());
        } catch (UnusableTls e) {
            throw new StartFailure("cannot speak TLS: " + e.line(), e);
        }
    }

    private static String host(ServerSocketChannel socket) throws StartFailure {
        try {
            return socket.getLocalAddress() instanceof InetSocketAddress address
                    ? address.getAddress().getHostAddress()
                    : "";
        } catch (IOException e) {
            throw new StartFailure("the socket that systemd passed cannot be used: " + e.getMessage(), e);
        }
    }
}
