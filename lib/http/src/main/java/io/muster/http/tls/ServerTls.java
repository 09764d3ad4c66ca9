package io.muster.http.tls;

import io.muster.common.os.Reason;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.ChainCheck;
import io.muster.common.tls.ChainDates;
import io.muster.common.tls.SelfIssued;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsRefusal;
import io.muster.common.tls.TlsSource;
import io.muster.common.tls.UnusableTls;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of TLS for any number of listeners. [ClientAdmission] judges the clients.
///
/// As in etcd, the files are checked for changes at each new connection. New files apply from then on, and
/// existing connections stay open. Unusable new files are reported, and the previous ones stay in use.
/// Clients cannot resume sessions from before the change.
public final class ServerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

    private final TlsSource files;
    private final ClientAdmission admission;
    private final SslContextFactory.Server factory;

    // Guarded by this.
    private final Set<Connector> connectors = Collections.newSetFromMap(new WeakHashMap<>());
    private String stamp;
    private Optional<String> reloadFailure = Optional.empty();
    private Optional<TlsFiles.Validity> validity;

    private ServerTls(TlsSource files, ClientAuthentication clients, TlsRules rules) throws UnusableTls {
        this.files = files;
        this.admission = new ClientAdmission(files, clients, rules);
        this.stamp = files.stamp();
        this.factory = new SslContextFactory.Server() {
            @Override
            public void customize(SSLEngine engine) {
                super.customize(engine);
                rules.protocols().restrict(engine);
            }
        };
        factory.setSslContext(admission.load());
        // The checks after the first handshake hold for the whole connection.
        factory.setRenegotiationAllowed(false);
        ask(clients);
        this.validity = files.validity();
    }

    /// What a listener does with client certificates.
    ///
    /// @param required whether to reject clients without a certificate from a trusted CA
    /// @param namesUser whether the certificate's CN is the client's user name
    /// @param checksAddress whether the certificate must match the client's address, see [AddressCheck]
    /// @param optional whether to accept every client, and note those that are [Uncertified]
    public record ClientAuthentication(boolean required, boolean namesUser, boolean checksAddress, boolean optional) {
        public static final ClientAuthentication OPTIONAL = new ClientAuthentication(false, false, false, true);

        public ClientAuthentication(boolean required, boolean namesUser, boolean checksAddress) {
            this(required, namesUser, checksAddress, false);
        }
    }

    /// Reads the files.
    ///
    /// @param clientsShowCertificates whether to reject clients without a certificate signed by the
    ///     authorities of `files`
    /// @throws UnusableTls naming the file, and the certificate if there is one
    public static ServerTls of(TlsSource files, boolean clientsShowCertificates) throws UnusableTls {
        return of(files, new ClientAuthentication(clientsShowCertificates, false, false), TlsRules.NONE);
    }

    /// Reads the files of a listener with further restrictions.
    public static ServerTls of(TlsSource files, ClientAuthentication clients, TlsRules rules) throws UnusableTls {
        rules.load();
        return new ServerTls(files, clients, rules);
    }

    /// Changes what is asked of clients. Open connections are closed, because they were admitted by other rules.
    public void require(ClientAuthentication other) {
        List<Connector> open;
        synchronized (this) {
            if (other.equals(demands())) {
                return;
            }
            ask(other);
            if (other.optional() && !connectors.isEmpty()) {
                // A client that resumed its session could not show its certificate.
                stamp = "";
            }
            open = List.copyOf(connectors);
        }
        open.forEach(connector -> connector.getConnectedEndPoints().forEach(EndPoint::close));
    }

    private void ask(ClientAuthentication demands) {
        admission.ask(demands);
        factory.setWantClientAuth(demands.optional());
        factory.setNeedClientAuth(demands.required());
    }

    /// Sets a check for client certificates whose result may change, see [#closeRejected].
    public void checkRevocation(ChainCheck check) {
        admission.checkRevocation(check);
    }

    /// Closes the connections whose certificate has been revoked, or whose CA has been dropped.
    public void closeRejected() {
        forEachConnection(admission::closeIfRejected);
    }

    /// Closes the connections whose certificate has expired, so that their clients connect with a renewed one.
    public void closeExpired() {
        Instant now = Instant.now();
        forEachConnection((socket, session) -> RequestCertificates.remembered(session)
                .filter(certificate -> now.isAfter(certificate.getNotAfter().toInstant()))
                .ifPresent(_ -> {
                    LOG.info(
                            "closing the connection from {}: its certificate has expired",
                            socket.getRemoteSocketAddress());
                    socket.close();
                }));
    }

    private void forEachConnection(BiConsumer<EndPoint, SSLSession> action) {
        List<Connector> open;
        synchronized (this) {
            open = List.copyOf(connectors);
        }
        for (Connector connector : open) {
            for (EndPoint socket : connector.getConnectedEndPoints()) {
                if (socket.getConnection() instanceof SslConnection tls) {
                    action.accept(socket, tls.getSSLEngine().getSession());
                }
            }
        }
    }

    /// Whether a handshake may wait for DNS lookups.
    public boolean handshakeMayBlock() {
        return demands().checksAddress();
    }

    /// The TLS layer of a listener.
    ///
    /// @param next the name of the protocol above it
    public SslConnectionFactory before(String next) {
        SslConnectionFactory connections = new SslConnectionFactory(factory, next) {
            @Override
            public Connection newConnection(Connector connector, EndPoint endPoint) {
                refresh(connector);
                return super.newConnection(connector, endPoint);
            }

            @Override
            protected SslConnection newSslConnection(Connector connector, EndPoint endPoint, SSLEngine engine) {
                if (connector.getProtocols().contains("h2c")) {
                    engine.setHandshakeApplicationProtocolSelector((_, offered) -> protocol(offered));
                }
                return new CoalescingConnection(this, connector, endPoint, engine);
            }
        };
        connections.addBean(new SslHandshakeListener() {
            @Override
            public void handshakeSucceeded(Event event) throws SSLException {
                try {
                    admission.admit(
                            event.getSSLEngine().getSession(),
                            event.getEndPoint().getRemoteSocketAddress());
                } catch (CertificateException | SSLPeerUnverifiedException | RuntimeException e) {
                    // Jetty closes the connection only for an SSLException.
                    logRejection(event, e);
                    throw new SSLHandshakeException(Reason.of(e), e);
                }
            }

            @Override
            public void handshakeFailed(Event event, Throwable failure) {
                logRejection(event, failure);
            }
        });
        // This would compare the requested host with the certificate, but any name is accepted.
        connections.setEnsureSecureRequestCustomizer(false);
        return connections;
    }

    /// Checks the server of a connection that this process has opened, as a client of this listener would be
    /// checked. May wait for DNS lookups.
    ///
    /// @throws CertificateException with the reason why such a client would be rejected
    public void verifyAsClient(SSLSession session, SocketAddress remote) throws CertificateException {
        admission.verifyAsClient(session, remote);
    }

    private void logRejection(SslHandshakeListener.Event event, Throwable failure) {
        String reason = Reason.of(failure);
        // A client verifies the server first, so one with another secret never shows its certificate.
        if (files instanceof SecretTls
                && TlsRefusal.of(failure).orElse(null) instanceof TlsRefusal.OwnCertificateRejected) {
            reason +=
                    "; the other side has a different cluster secret or CA file, or uses a name that this certificate lacks (see --cluster-secret-hosts), or the clocks are more than "
                            + SelfIssued.BACKDATING.toDays() + " days apart";
        }
        LOG.info("TLS handshake error from {}: {}", event.getEndPoint().getRemoteSocketAddress(), reason);
    }

    // A reverse proxy offers both, and gRPC needs HTTP/2. Without a choice, a client goes on with what it thinks best.
    private static String protocol(List<String> offered) {
        return Stream.of("h2", "http/1.1").filter(offered::contains).findFirst().orElse("");
    }

    private synchronized void refresh(Connector connector) {
        connectors.add(connector);
        refresh();
    }

    private synchronized void refresh() {
        String now = files.stamp();
        if (now.equals(stamp)) {
            return;
        }
        stamp = now;
        try {
            SSLContext context = admission.load();
            factory.reload(f -> f.setSslContext(context));
            validity = files.validity();
            reloadFailure = Optional.empty();
            LOG.info("reloaded the TLS files certificate={}", files.origin());
        } catch (UnusableTls e) {
            LOG.error("cannot use the new TLS files, the previous ones stay in use: {}", e.line());
            reloadFailure = Optional.of(e.line());
        } catch (Exception e) {
            throw new IllegalStateException("TLS cannot be set up again", e);
        }
    }

    /// Why the port still uses its previous certificate, if it does.
    public synchronized Optional<String> reloadFailure() {
        refresh();
        return reloadFailure;
    }

    /// What is asked of clients now, see [#require].
    public ClientAuthentication demands() {
        return admission.demands();
    }

    public boolean requiresCertificate() {
        return demands().required();
    }

    /// The CAs in the files, as last loaded.
    public synchronized List<ChainDates.Link> trustedCas() {
        return validity.map(TlsFiles.Validity::trusted).orElse(List.of());
    }

    /// The validity of the files that the next connection uses.
    public synchronized Optional<TlsFiles.Validity> validity() {
        refresh();
        return validity;
    }
}
