package io.muster.keyspace.server.proxy;

import io.muster.common.admission.Budget;
import io.muster.common.net.Deadline;
import io.muster.common.net.TcpDialer;
import io.muster.common.net.UnixSocket;
import io.muster.http.client.Authority;
import io.muster.http.tls.ClientTls;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// Opens the connections to members that belong to one client each: for gRPC, and for WebSockets. It counts
/// their memory, and closes those to members whose CA a rotation has dropped. Its methods block.
final class MemberDialer implements AutoCloseable {
    /// How long a member that has accepted a connection may take for each handshake.
    static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(20);

    // The buffers of the socket and of TLS, and the stacks of two virtual threads.
    private static final int CONNECTION_BYTES = 64 << 10;
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    private final ClusterEndpoints endpoints;
    private final ClientTls tls;
    private final Duration timeout;
    private final Budget memory;
    private final Set<Dialed> open = ConcurrentHashMap.newKeySet();
    private final Thread sweeper;
    private volatile boolean closed;

    /// An open connection.
    final class Dialed implements AutoCloseable {
        final Socket tcp;

        /// `tcp` or the TLS on it. Reads time out after [#HANDSHAKE_TIMEOUT].
        final Socket stream;

        final String authority;

        // For the sweeper.
        private List<String> checkedWith = List.of();
        private boolean dropped;

        private Dialed(Socket tcp, Socket stream, String authority) {
            this.tcp = tcp;
            this.stream = stream;
            this.authority = authority;
        }

        // Closing the TLS socket instead would wait for a blocked write.
        @Override
        public void close() {
            if (open.remove(this)) {
                memory.leave(CONNECTION_BYTES);
                closeQuietly(tcp);
            }
        }
    }

    MemberDialer(ClusterEndpoints endpoints, ClientTls tls, Duration timeout, Budget memory) {
        this.endpoints = endpoints;
        this.tls = tls;
        this.timeout = timeout;
        this.memory = memory;
        this.sweeper = Thread.ofVirtual().name("proxy-ca-sweep").unstarted(this::sweep);
    }

    void start() {
        if (!tls.secrets().isEmpty()) {
            sweeper.start();
        }
    }

    /// Connects to a client URL, and records a failure as the endpoint's.
    ///
    /// @param protocol the one to offer in ALPN
    Dialed dial(String endpoint, String protocol) throws IOException {
        if (!memory.enter(CONNECTION_BYTES)) {
            throw new IOException(memory.refusal());
        }
        List<String> secrets = tls.secrets();
        Dialed dialed;
        try {
            dialed = connect(URI.create(endpoint), protocol);
        } catch (IOException | RuntimeException e) {
            memory.leave(CONNECTION_BYTES);
            if (secrets.equals(tls.secrets())) {
                endpoints.failed(endpoint);
            }
            throw e instanceof IOException failure ? failure : new IOException(e);
        }
        open.add(dialed);
        if (closed) {
            dialed.close();
        }
        return dialed;
    }

    /// Closes all connections.
    @Override
    public void close() {
        closed = true;
        sweeper.interrupt();
        open.forEach(Dialed::close);
    }

    private Dialed connect(URI url, String protocol) throws IOException {
        boolean secure = Authority.isSecure(url);
        tls.requireAllowed(secure);
        Authority address = Authority.of(url).orElse(new Authority("localhost", -1));
        String host = address.host();
        int port = address.port(secure);
        Socket tcp = Authority.isUnix(url)
                ? UnixSocket.dial(url.getSchemeSpecificPart().substring("//".length()), host, null, Deadline.NONE)
                : TcpDialer.dial(host, port, timeout.isPositive() ? timeout : HANDSHAKE_TIMEOUT);
        try {
            tcp.setSoTimeout((int) HANDSHAKE_TIMEOUT.toMillis());
            return new Dialed(
                    tcp,
                    secure ? secure(tcp, host, port, protocol) : tcp,
                    (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
        } catch (IOException | RuntimeException e) {
            closeQuietly(tcp);
            throw e;
        }
    }

    // The engine has the permitted versions and cipher suites, and the name that the certificate must match.
    private Socket secure(Socket tcp, String host, int port, String protocol) throws IOException {
        SSLEngine rules = tls.engine(host, port);
        SSLSocket socket =
                (SSLSocket) tls.context().getSocketFactory().createSocket(tcp, rules.getPeerHost(), port, true);
        SSLParameters parameters = rules.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    // Calls in flight get one interval to end.
    private void sweep() {
        try {
            while (true) {
                Thread.sleep(SWEEP_INTERVAL);
                List<String> secrets = tls.secrets();
                for (Dialed dialed : open) {
                    if (dialed.dropped) {
                        dialed.close();
                    } else if (dialed.stream instanceof SSLSocket socket && !secrets.equals(dialed.checkedWith)) {
                        dialed.checkedWith = secrets;
                        dialed.dropped = !tls.stillTrusts(socket.getSession());
                    }
                }
            }
        } catch (InterruptedException _) {
            // The proxy has stopped.
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // It is unusable either way.
        }
    }
}
