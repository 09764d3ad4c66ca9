package io.muster.http.tls;

import io.muster.common.os.Reason;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.ChainCheck;
import io.muster.common.tls.SelfIssued;
import io.muster.common.tls.SubjectNames;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsRefusal;
import io.muster.common.tls.TlsSource;
import io.muster.common.tls.TrustedCas;
import io.muster.common.tls.UnusableTls;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of TLS for any number of listeners.
///
/// As in etcd, the files are checked for changes at each new connection. New files apply from then on, and
/// existing connections stay open. Unusable new files are reported, and the previous ones stay in use.
/// Clients cannot resume sessions from before the change.
public final class ServerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

    private static final String USER = ServerTls.class.getName() + ".user";
    private static final String UNCERTIFIED = ServerTls.class.getName() + ".uncertified";

    private final TlsSource files;
    private final TlsRules rules;
    private final SslContextFactory.Server factory;

    private volatile ClientAuthentication clients;
    // A session from that time can be resumed with a certificate that no handshake has verified.
    private volatile boolean wasOptional;
    private volatile ChainCheck revocation = _ -> {};
    // Guarded by this.
    private final Set<Connector> connectors = Collections.newSetFromMap(new WeakHashMap<>());
    private String stamp;
    private @Nullable TrustedCas cas;
    private Optional<String> reloadFailure = Optional.empty();
    private Optional<TlsFiles.Validity> validity;

    private ServerTls(TlsSource files, ClientAuthentication clients, TlsRules rules) throws UnusableTls {
        this.files = files;
        this.clients = clients;
        this.rules = rules;
        this.stamp = files.stamp();
        this.factory = new SslContextFactory.Server() {
            @Override
            public void customize(SSLEngine engine) {
                super.customize(engine);
                rules.protocols().restrict(engine);
            }
        };
        factory.setSslContext(context());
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
    /// @param optional whether to accept every client, and note those that are [#uncertified]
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
            if (other.equals(clients)) {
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
        if (demands.optional()) {
            wasOptional = true;
        }
        clients = demands;
        factory.setWantClientAuth(demands.optional());
        factory.setNeedClientAuth(demands.required());
    }

    private SSLContext context() throws UnusableTls {
        return files instanceof TlsFiles given
                ? given.context(this::checkInHandshake, () -> clients.optional())
                : files.context(this::checkInHandshake);
    }

    /// Sets a check for client certificates whose result may change, see [#closeRejected].
    public void checkRevocation(ChainCheck check) {
        revocation = check;
    }

    /// Closes the connections whose certificate has been revoked, or whose CA has been dropped.
    public void closeRejected() {
        forEachConnection(this::closeIfRejected);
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

    private void closeIfRejected(EndPoint socket, SSLSession session) {
        try {
            X509Certificate own = (X509Certificate) session.getPeerCertificates()[0];
            if (!closeUnlessCurrent(socket, own)) {
                RequestCertificates.lastForwarded(session).ifPresent(client -> closeUnlessCurrent(socket, client));
            }
        } catch (SSLPeerUnverifiedException _) {
            // The end of its handshake makes the same check.
        }
    }

    private boolean closeUnlessCurrent(EndPoint socket, X509Certificate shown) {
        try {
            requireCurrent(shown);
            return false;
        } catch (CertificateException e) {
            LOG.info(
                    "closing the connection from {}: {} ({})",
                    socket.getRemoteSocketAddress(),
                    e.getMessage(),
                    shown.getSubjectX500Principal().getName().replaceAll("\\p{C}", "?"));
            socket.close();
            return true;
        }
    }

    // Only a rejection during the handshake sends an alert, which tells the client that its certificate is the cause.
    private void checkInHandshake(List<X509Certificate> chain) throws CertificateException {
        rules.check(chain);
        try {
            revocation.check(chain);
        } catch (RevocationsUnknown _) {
            // The certificate may be valid, so admit closes the connection without blaming it.
        }
    }

    private void requireCurrent(X509Certificate verified) throws CertificateException {
        if (!files.stillTrusts(verified)) {
            throw new CertificateException(
                    "the certificate is not signed by a CA that is trusted now; it names the issuer "
                            + verified.getIssuerX500Principal());
        }
        revocation.check(List.of(verified));
    }

    /// Whether a handshake may wait for DNS lookups.
    public boolean handshakeMayBlock() {
        return clients.checksAddress();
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
                ClientAuthentication demands = clients;
                if (wasOptional) {
                    event.getSSLEngine().getSession().removeValue(UNCERTIFIED);
                }
                if (demands.required()) {
                    admit(event);
                } else if (demands.optional()) {
                    noteIfUncertified(event.getSSLEngine().getSession());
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

    /// The CN of the client's verified certificate; empty when it sent none, or when CNs are not user names.
    public static Optional<String> commonName(EndPoint endPoint) {
        EndPoint.SslSessionData data = endPoint.getSslSessionData();
        SSLSession session = data == null ? null : data.sslSession();
        return session != null && session.getValue(USER) instanceof String user ? Optional.of(user) : Optional.empty();
    }

    /// The client's verified certificate; empty when it sent none.
    public static Optional<X509Certificate> certificate(EndPoint endPoint) {
        EndPoint.SslSessionData data = endPoint.getSslSessionData();
        X509Certificate[] chain = data == null ? null : data.peerCertificates();
        return chain == null || chain.length == 0 ? Optional.empty() : Optional.of(chain[0]);
    }

    /// Why the client has no valid certificate; empty if it has one, or if certificates are not optional here.
    public static Optional<String> uncertified(EndPoint endPoint) {
        EndPoint.SslSessionData data = endPoint.getSslSessionData();
        SSLSession session = data == null ? null : data.sslSession();
        return session != null && session.getValue(UNCERTIFIED) instanceof String reason
                ? Optional.of(reason)
                : Optional.empty();
    }

    private void noteIfUncertified(SSLSession session) {
        try {
            verifyChain(chainOf(session));
        } catch (SSLPeerUnverifiedException _) {
            session.putValue(UNCERTIFIED, "the client has sent none");
        } catch (CertificateException | RuntimeException e) {
            session.putValue(UNCERTIFIED, Reason.of(e));
        }
    }

    private void verifyChain(List<X509Certificate> chain) throws CertificateException {
        try {
            trustedCas().verifyClient(chain);
        } catch (UnusableTls e) {
            throw new CertificateException("the server cannot read its CA file", e);
        }
    }

    private synchronized TrustedCas trustedCas() throws UnusableTls {
        if (cas == null) {
            cas = files.trustedCas();
        }
        return cas;
    }

    // A resumed session skips the trust manager, so whatever can change is checked after every handshake.
    private void admit(SslHandshakeListener.Event event) throws SSLException {
        SSLSession session = event.getSSLEngine().getSession();
        try {
            List<X509Certificate> chain = chainOf(session);
            if (wasOptional) {
                verifyChain(chain);
            }
            checkVerified(chain, event.getEndPoint().getRemoteSocketAddress());
            if (files instanceof SecretTls) {
                RequestCertificates.remember(session, chain.getFirst(), other -> requireCurrent(other.getFirst()));
            }
            if (clients.namesUser()) {
                SubjectNames.commonName(chain.getFirst().getSubjectX500Principal())
                        .ifPresent(user -> session.putValue(USER, user));
            }
        } catch (CertificateException | SSLPeerUnverifiedException | RuntimeException e) {
            // Jetty closes the connection only for an SSLException.
            logRejection(event, e);
            throw new SSLHandshakeException(Reason.of(e), e);
        }
    }

    /// Checks the server of a connection that this process has opened, as a client of this listener would be
    /// checked. May wait for DNS lookups.
    ///
    /// @throws CertificateException with the reason why such a client would be rejected
    public void verifyAsClient(SSLSession session, SocketAddress remote) throws CertificateException {
        try {
            List<X509Certificate> chain = chainOf(session);
            files.trustedCas().verifyClient(chain);
            checkVerified(chain, remote);
        } catch (SSLPeerUnverifiedException | UnusableTls e) {
            throw new CertificateException(Reason.of(e), e);
        }
    }

    private static List<X509Certificate> chainOf(SSLSession session) throws SSLPeerUnverifiedException {
        return Stream.of(session.getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList();
    }

    private void checkVerified(List<X509Certificate> chain, SocketAddress remote) throws CertificateException {
        TrustedCas.requireUsable(chain.getFirst(), TrustedCas.CLIENT_AUTH);
        rules.check(chain);
        requireCurrent(chain.getFirst());
        if (clients.checksAddress() && remote instanceof InetSocketAddress inet) {
            AddressCheck.require(chain.getFirst(), inet.getAddress());
        }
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
            SSLContext context = context();
            factory.reload(f -> f.setSslContext(context));
            cas = null;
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
        return clients;
    }

    public boolean requiresCertificate() {
        return clients.required();
    }

    /// The validity of the files that the next connection uses.
    public synchronized Optional<TlsFiles.Validity> validity() {
        refresh();
        return validity;
    }
}
