package io.muster.http.tls;

import io.muster.common.tls.PlainUrlRefused;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsSource;
import io.muster.common.tls.UnusableTls;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client side of TLS: the certificate of this process's own connections, and the authorities that they
/// trust.
///
/// As with [ServerTls], the files are checked for changes at each new connection. Unusable new files are
/// reported, and the previous ones stay in use. May be used from any thread.
public final class ClientTls {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    private final TlsSource files;
    private final boolean believesAnybody;
    private final TlsRules rules;
    private final @Nullable String serverName;

    // Guarded by this.
    private String stamp;
    private Optional<String> reloadFailure = Optional.empty();
    private Optional<TlsFiles.Validity> validity = Optional.empty();
    private @Nullable SSLContext context;

    private ClientTls(TlsSource files, boolean believesAnybody, TlsRules rules, @Nullable String serverName)
            throws UnusableTls {
        this.files = files;
        this.believesAnybody = believesAnybody;
        this.rules = rules;
        this.serverName = serverName;
        this.stamp = stamp();
        // The runtime's trusted authorities take a while to read, and most servers never need them.
        boolean plain = files instanceof TlsFiles pem
                && pem.certificate() == null
                && pem.authorities().isEmpty();
        this.context = plain ? null : read();
    }

    /// Reads the files.
    ///
    /// @throws UnusableTls naming the file, and the certificate if there is one
    public static ClientTls of(TlsSource files) throws UnusableTls {
        return of(files, TlsRules.NONE, null);
    }

    /// Reads the files of a client with further restrictions.
    ///
    /// @param serverName the name that every server's certificate must match; null for the host that is dialed
    public static ClientTls of(TlsSource files, TlsRules rules, @Nullable String serverName) throws UnusableTls {
        rules.load();
        return new ClientTls(files, false, rules, serverName);
    }

    /// A client that accepts any certificate, for trials with self-signed ones. Connections are encrypted,
    /// but the other side is not authenticated.
    public static ClientTls believingAnybody(TlsFiles files) throws UnusableTls {
        return believingAnybody(files, TlsProtocols.DEFAULT);
    }

    /// The same, limited to these TLS versions and cipher suites.
    public static ClientTls believingAnybody(TlsFiles files, TlsProtocols protocols) throws UnusableTls {
        return new ClientTls(files, true, TlsRules.of(protocols), null);
    }

    /// The context for new connections.
    public synchronized SSLContext context() {
        String now = stamp();
        SSLContext current = context;
        if (current != null && now.equals(stamp)) {
            return current;
        }
        stamp = now;
        try {
            SSLContext read = read();
            if (current != null) {
                LOG.info("reloaded the TLS files for outgoing connections certificate={}", files.origin());
            }
            context = read;
            reloadFailure = Optional.empty();
            return read;
        } catch (UnusableTls e) {
            if (current == null) {
                throw new IllegalStateException(e.line(), e);
            }
            LOG.error("cannot use the new TLS files, the previous ones stay in use: {}", e.line());
            reloadFailure = Optional.of(e.line());
            return current;
        }
    }

    /// Why new connections still use the previous certificate, if they do.
    public synchronized Optional<String> reloadFailure() {
        if (context != null) {
            var _ = context();
        }
        return reloadFailure;
    }

    /// See [TlsSource#secrets]. As the tag of a Jetty request, it keeps the request off connections from before a step
    /// of a rotation, which either side may close at any moment.
    public List<String> secrets() {
        return files.secrets();
    }

    /// Whether the CA of an open connection's server is still trusted.
    public boolean stillTrusts(SSLSession session) {
        try {
            return files.stillTrusts((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    public boolean allowsPlain() {
        return files.allowsPlain();
    }

    /// Refuses a plain URL if the servers must prove that they have the cluster secret.
    public void requireAllowed(boolean secure) throws SSLException {
        if (!secure && !files.allowsPlain()) {
            throw new PlainUrlRefused();
        }
    }

    /// The engine of one connection. It requires that the certificate matches the host.
    public SSLEngine engine(String host, int port) {
        SSLEngine engine = context().createSSLEngine(serverName == null ? host : serverName, port);
        engine.setUseClientMode(true);
        rules.protocols().restrict(engine);
        return engine;
    }

    /// The engine of a connection for which Jetty knows no host. The certificate must match `localhost`.
    public SSLEngine unixSocketEngine() {
        return engine("localhost", 0);
    }

    /// The same settings for Jetty's client.
    public SslContextFactory.Client forJetty() {
        SslContextFactory.Client factory = new SslContextFactory.Client() {
            @Override
            public SSLEngine newSSLEngine(String host, int port) {
                return engine(host, port);
            }

            @Override
            public SSLEngine newSSLEngine() {
                return unixSocketEngine();
            }
        };
        factory.setSslContext(context());
        return factory;
    }

    /// The validity of the files that the next connection uses.
    public synchronized Optional<TlsFiles.Validity> validity() {
        if (files instanceof TlsFiles pem && pem.certificate() != null) {
            var _ = context();
        }
        return validity;
    }

    private SSLContext read() throws UnusableTls {
        SSLContext read = believesAnybody && files instanceof TlsFiles pem
                ? pem.unverifiedContext()
                : files.context(rules::check);
        validity = files.validity();
        return read;
    }

    // A new CRL needs a new context too, because resumed sessions are not verified again.
    private String stamp() {
        RevocationList crl = rules.crl();
        return files.stamp() + (crl == null ? "" : TlsFiles.stamp(crl.file()));
    }
}
