package io.muster.http.tls;

import io.muster.common.os.Reason;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.ChainCheck;
import io.muster.common.tls.SubjectNames;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsSource;
import io.muster.common.tls.TrustedCas;
import io.muster.common.tls.UnusableTls;
import io.muster.http.tls.ServerTls.ClientAuthentication;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the certificates of a listener's clients, and keeps the result in their TLS sessions.
public final class ClientAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

    private static final String USER = ClientAdmission.class.getName() + ".user";
    private static final String UNCERTIFIED = ClientAdmission.class.getName() + ".uncertified";
    private static final String JUDGED = ClientAdmission.class.getName() + ".judged";

    private final TlsSource files;
    private final TlsRules rules;

    private volatile ClientAuthentication clients;
    // A session from that time can be resumed with a certificate that no handshake has verified.
    private volatile boolean wasOptional;
    private volatile ChainCheck revocation = _ -> {};
    // Those of the context in use, if it may skip the verification.
    private volatile @Nullable TrustedCas cas;
    private volatile ClaimedCertificates claims = new ClaimedCertificates(null);

    ClientAdmission(TlsSource files, ClientAuthentication clients, TlsRules rules) {
        this.files = files;
        this.clients = clients;
        this.rules = rules;
    }

    /// The CN of the client's verified certificate; empty when it sent none, or when CNs are not user names.
    public static Optional<String> commonName(EndPoint endPoint) {
        return note(endPoint, USER);
    }

    /// The client's verified certificate; empty when it sent none, or one that is not valid.
    public static Optional<X509Certificate> certificate(EndPoint endPoint) {
        List<X509Certificate> chain = chain(endPoint);
        return chain.isEmpty() ? Optional.empty() : Optional.of(chain.getFirst());
    }

    /// That certificate, and the CAs that the client has sent with it.
    public static List<X509Certificate> chain(EndPoint endPoint) {
        EndPoint.SslSessionData data = endPoint.getSslSessionData();
        X509Certificate[] chain = data == null ? null : data.peerCertificates();
        return chain == null || uncertified(endPoint).isPresent() ? List.of() : List.of(chain);
    }

    /// That certificate, and those of its CAs that lead to a trusted one. This may verify the chain again.
    public static List<X509Certificate> path(EndPoint endPoint) {
        List<X509Certificate> chain = chain(endPoint);
        return chain.size() < 2
                ? chain
                : claims(endPoint).flatMap(claims -> claims.path(chain)).orElse(List.of(chain.getFirst()));
    }

    /// The reader of the claims on a connection; empty unless its client has a verified certificate.
    static Optional<ClaimedCertificates> claims(EndPoint endPoint) {
        return !chain(endPoint).isEmpty()
                        && endPoint.getSslSessionData().sslSession().getValue(JUDGED) instanceof ClientAdmission judge
                ? Optional.of(judge.claims)
                : Optional.empty();
    }

    /// The same for a session, whose handshake need not have finished. Empty until [#admit] has judged it.
    public static Optional<X509Certificate> certificate(SSLSession session) {
        try {
            return Optional.of(chainOf(session).getFirst())
                    .filter(_ -> session.getValue(JUDGED) != null && session.getValue(UNCERTIFIED) == null);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    /// Why the client has no valid certificate; empty if it has one, or if certificates are not optional here.
    static Optional<String> uncertified(EndPoint endPoint) {
        return note(endPoint, UNCERTIFIED);
    }

    private static Optional<String> note(EndPoint endPoint, String name) {
        EndPoint.SslSessionData data = endPoint.getSslSessionData();
        SSLSession session = data == null ? null : data.sslSession();
        return session != null && session.getValue(name) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    /// Reads the files, and creates a context whose handshakes make these checks. A failure changes nothing.
    SSLContext load() throws UnusableTls {
        if (!(files instanceof TlsFiles given) || given.authorities().isEmpty()) {
            return files.context(this::checkInHandshake);
        }
        SSLContext context = given.context(this::checkInHandshake, () -> clients.optional());
        cas = given.trustedCas();
        claims = new ClaimedCertificates(cas);
        return context;
    }

    ClientAuthentication demands() {
        return clients;
    }

    void ask(ClientAuthentication demands) {
        if (demands.optional()) {
            wasOptional = true;
        }
        clients = demands;
    }

    void checkRevocation(ChainCheck check) {
        revocation = check;
    }

    /// Judges a client after its handshake. A resumed session skips the trust manager, so whatever can change is
    /// checked here. Open connections may share that session, so its mark goes only after a verification.
    void admit(SSLSession session, SocketAddress remote) throws CertificateException, SSLPeerUnverifiedException {
        ClientAuthentication demands = clients;
        if (demands.optional()) {
            noteIfUncertified(session);
        } else if (demands.required()) {
            List<X509Certificate> chain = chainOf(session);
            if (wasOptional) {
                verify(session);
            }
            checkVerified(chain, remote);
            if (files instanceof SecretTls) {
                RequestCertificates.remember(session, chain.getFirst(), other -> requireCurrent(other.getFirst()));
            }
            if (demands.namesUser()) {
                SubjectNames.commonName(chain.getFirst().getSubjectX500Principal())
                        .ifPresent(user -> session.putValue(USER, user));
            }
        }
        session.putValue(JUDGED, this);
    }

    private void noteIfUncertified(SSLSession session) {
        try {
            verify(session);
        } catch (SSLPeerUnverifiedException _) {
            session.putValue(UNCERTIFIED, "the client has sent none");
        } catch (CertificateException | RuntimeException e) {
            session.putValue(UNCERTIFIED, Reason.of(e));
        }
    }

    private void verify(SSLSession session) throws CertificateException, SSLPeerUnverifiedException {
        TrustedCas trusted = cas;
        // Without them, the handshake has verified the chain.
        List<X509Certificate> chain = chainOf(session);
        if (trusted != null) {
            trusted.verifyClient(chain);
        }
        session.removeValue(UNCERTIFIED);
    }

    /// See [ServerTls#verifyAsClient].
    void verifyAsClient(SSLSession session, SocketAddress remote) throws CertificateException {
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

    void closeIfRejected(EndPoint socket, SSLSession session) {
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
}
