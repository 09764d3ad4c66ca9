package io.muster.keyspace.server.tls;

import io.muster.keyspace.server.process.Reason;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.security.auth.x500.X500Principal;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of TLS for any number of listeners.
///
/// As in etcd, the files are checked for changes at each new connection. New files apply from then on, and
/// existing connections stay open. Unusable new files are reported, and the previous ones stay in use.
/// Clients cannot resume sessions from before the change.
public final class ServerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

    private final TlsFiles files;
    private final SslContextFactory.Server factory = new SslContextFactory.Server();

    // Guarded by this.
    private String stamp;

    private ServerTls(TlsFiles files, String stamp, SSLContext context, boolean clientsShowCertificates) {
        this.files = files;
        this.stamp = stamp;
        factory.setSslContext(context);
        factory.setNeedClientAuth(clientsShowCertificates);
    }

    /// Reads the files.
    ///
    /// @param clientsShowCertificates whether to reject clients without a certificate signed by the
    ///     authorities of `files`
    /// @throws UnusableTls naming the file, and the certificate if there is one
    public static ServerTls of(TlsFiles files, boolean clientsShowCertificates) throws UnusableTls {
        String stamp = files.stamp();
        return new ServerTls(files, stamp, files.context(), clientsShowCertificates);
    }

    /// The TLS layer of a listener.
    ///
    /// @param next the name of the protocol above it
    public SslConnectionFactory before(String next) {
        SslConnectionFactory connections = new SslConnectionFactory(factory, next) {
            @Override
            public Connection newConnection(Connector connector, EndPoint endPoint) {
                refresh();
                return super.newConnection(connector, endPoint);
            }

            @Override
            protected SslConnection newSslConnection(Connector connector, EndPoint endPoint, SSLEngine engine) {
                if (connector.getProtocols().contains("h2c")) {
                    engine.setHandshakeApplicationProtocolSelector((_, offered) -> protocol(offered));
                }
                return super.newSslConnection(connector, endPoint, engine);
            }
        };
        connections.addBean(new SslHandshakeListener() {
            @Override
            public void handshakeFailed(Event event, Throwable failure) {
                LOG.info(
                        "TLS handshake error from {}: {}",
                        event.getEndPoint().getRemoteSocketAddress(),
                        Reason.of(failure));
            }
        });
        // This would compare the requested host with the certificate, but any name is accepted.
        connections.setEnsureSecureRequestCustomizer(false);
        return connections;
    }

    /// The common name in the verified certificate of the other side; empty when it sent none.
    public static Optional<String> commonName(EndPoint endPoint) {
        EndPoint.SslSessionData session = endPoint.getSslSessionData();
        X509Certificate[] shown = session == null ? null : session.peerCertificates();
        if (shown == null || shown.length == 0) {
            return Optional.empty();
        }
        return commonName(shown[0].getSubjectX500Principal());
    }

    /// The common name of a subject; the last one if it has several, as in Go.
    static Optional<String> commonName(X500Principal subject) {
        String found = null;
        try {
            for (Rdn part : new LdapName(subject.getName()).getRdns()) {
                Attribute name = part.toAttributes().get("CN");
                if (name != null && name.get() instanceof String text) {
                    found = text;
                }
            }
        } catch (NamingException e) {
            LOG.info("the subject {} of a certificate cannot be read: {}", subject, Reason.of(e));
        }
        return Optional.ofNullable(found);
    }

    // HTTP/2 is for those that speak nothing else. Without a choice, a client goes on with what it thinks best.
    private static String protocol(List<String> offered) {
        return Stream.of("http/1.1", "h2").filter(offered::contains).findFirst().orElse("");
    }

    private synchronized void refresh() {
        String now = files.stamp();
        if (now.equals(stamp)) {
            return;
        }
        stamp = now;
        try {
            SSLContext context = files.context();
            factory.reload(f -> f.setSslContext(context));
            LOG.info("reloaded the TLS files certificate={}", files.certificate());
        } catch (UnusableTls e) {
            LOG.error("cannot use the new TLS files, the previous ones stay in use: {}", e.line());
        } catch (Exception e) {
            throw new IllegalStateException("TLS cannot be set up again", e);
        }
    }
}
