package io.muster.http.tls;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.ChainCheck;
import io.muster.common.tls.Pem;
import io.muster.common.tls.SubjectNames;
import io.muster.common.tls.TrustedCas;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// The certificate behind a request. With a cluster secret, a proxy passes on that of its client (RFC 9440). The
/// header counts only on a connection with a [CertifiedClient.Proxy] certificate.
public final class RequestCertificates {
    public static final String HEADER = "Client-Cert";

    /// The same in gRPC.
    public static final String METADATA = "client-cert";

    /// The gRPC metadata in which a proxy names its client's address. Members of 0.3.0 would take `x-forwarded-for`
    /// for a second proxy.
    public static final String ADDRESS_METADATA = "muster-client-address";

    private static final String VERIFIED = Verified.class.getName();
    private static final String FORWARDED = VERIFIED + ".forwarded";
    private static final List<HttpHeader> PROXIED =
            List.of(HttpHeader.VIA, HttpHeader.FORWARDED, HttpHeader.X_FORWARDED_FOR);

    /// What a port with a cluster secret knows about a connection's client.
    ///
    /// @param current whether a CA that the port trusts now has signed a certificate, and it is not revoked
    private record Verified(X509Certificate certificate, CertifiedClient client, ChainCheck current) {}

    private RequestCertificates() {}

    /// Notes the client of a finished handshake.
    static void remember(SSLSession session, X509Certificate certificate, ChainCheck current) {
        CertifiedClient.of(certificate)
                .ifPresent(client -> session.putValue(VERIFIED, new Verified(certificate, client, current)));
    }

    static Optional<X509Certificate> remembered(SSLSession session) {
        return Optional.ofNullable((Verified) session.getValue(VERIFIED)).map(Verified::certificate);
    }

    /// Whether the other side of this connection has a certificate from the cluster secret.
    public static boolean isCertified(EndPoint endPoint) {
        return verified(endPoint) != null;
    }

    /// Whether the other side of this connection has the cluster secret.
    public static boolean holdsSecret(EndPoint endPoint) {
        Verified verified = verified(endPoint);
        return verified != null && verified.client() instanceof CertifiedClient.Holder;
    }

    /// Whether the other side of this connection is a proxy with the cluster secret.
    public static boolean isProxy(EndPoint endPoint) {
        Verified verified = verified(endPoint);
        return verified != null && verified.client() instanceof CertifiedClient.Proxy;
    }

    /// The client's certificate, if it comes from the cluster secret.
    public static Optional<X509Certificate> of(Request request) {
        Verified verified = verified(endPoint(request));
        if (verified == null) {
            return Optional.empty();
        }
        return verified.client() instanceof CertifiedClient.Proxy
                ? Optional.ofNullable((X509Certificate) request.getAttribute(HEADER))
                : Optional.of(verified.certificate());
    }

    /// The certificate whose key the other side has proven in the handshake. Behind a proxy, it is the proxy's.
    public static Optional<X509Certificate> ofConnection(Request request) {
        return Optional.ofNullable(verified(endPoint(request))).map(Verified::certificate);
    }

    /// The user that the client's certificate names. Other proxies show their own certificate for every client, so it
    /// names nobody.
    public static Optional<String> userName(Request request) {
        if (isShared(request)) {
            return Optional.empty();
        }
        return request.getAttribute(HEADER) instanceof X509Certificate forwarded
                ? SubjectNames.commonName(forwarded.getSubjectX500Principal())
                : ClientAdmission.commonName(endPoint(request));
    }

    /// Whether the certificate is that of a proxy on the way, which shows it for all its clients.
    public static boolean isShared(Request request) {
        HttpFields headers = request.getHeaders();
        if (request.getAttribute(HEADER) == null) {
            return isForwarded(request);
        }
        return headers.contains(HttpHeader.FORWARDED)
                || PROXIED.stream().anyMatch(name -> headers.getCSV(name, false).size() > 1);
    }

    /// Whether any proxy says that it has passed the request on.
    public static boolean isForwarded(Request request) {
        HttpFields headers = request.getHeaders();
        return PROXIED.stream().anyMatch(headers::contains);
    }

    /// For a proxy: names its client in the headers that it forwards, whatever the client has claimed.
    public static void passOn(Request request, HttpFields.Mutable headers) {
        headers.remove(HEADER);
        toPassOn(endPoint(request)).ifPresent(value -> headers.put(HEADER, value));
    }

    /// For a proxy: the value of [#HEADER] for the client of a connection. Another proxy has no identity to
    /// pass on.
    public static Optional<String> toPassOn(EndPoint endPoint) {
        return Optional.ofNullable(verified(endPoint))
                .filter(verified -> !(verified.client() instanceof CertifiedClient.Proxy))
                .map(verified -> ":" + Base64.getEncoder().encodeToString(Pem.der(verified.certificate())) + ":");
    }

    /// For a member: applies [#verifyForwarded] to a request.
    public static void admitForwarded(Request request) throws CertificateException {
        verifyForwarded(endPoint(request), request.getHeaders().get(HEADER))
                .ifPresent(forwarded -> request.setAttribute(HEADER, forwarded));
    }

    /// For a member: checks a forwarded certificate as a handshake would. The result does not prove that the client has
    /// the key, but whoever can pose as a proxy can also issue a certificate with any name.
    ///
    /// @param header the value of [#HEADER]; a plain client has none, while the cluster adopts the secret
    /// @return empty without the header, or if the connection is not a proxy's
    /// @throws RevocationsUnknown if the same request may succeed later
    public static Optional<X509Certificate> verifyForwarded(EndPoint endPoint, @Nullable String header)
            throws CertificateException {
        Verified proxy = verified(endPoint);
        if (header == null || proxy == null || !(proxy.client() instanceof CertifiedClient.Proxy)) {
            return Optional.empty();
        }
        X509Certificate forwarded = decode(header);
        // Before the check, so that a concurrent revocation finds it.
        endPoint.getSslSessionData().sslSession().putValue(FORWARDED, forwarded);
        proxy.current().check(List.of(proxy.certificate()));
        proxy.current().check(List.of(forwarded));
        TrustedCas.requireUsable(forwarded, TrustedCas.CLIENT_AUTH);
        if (forwarded.getBasicConstraints() >= 0) {
            throw new CertificateException("the forwarded certificate is a CA's; use one from etcdctl cert issue");
        }
        return Optional.of(forwarded);
    }

    private static X509Certificate decode(String header) throws CertificateException {
        try {
            return Pem.certificate(Base64.getMimeDecoder().decode(header));
        } catch (CertificateException | IllegalArgumentException e) {
            throw new CertificateException("the header " + HEADER + " is not a certificate in base64", e);
        }
    }

    /// The client that a proxy last named on this connection, which carries one request at a time.
    static Optional<X509Certificate> lastForwarded(SSLSession session) {
        return Optional.ofNullable((X509Certificate) session.getValue(FORWARDED));
    }

    private static EndPoint endPoint(Request request) {
        return request.getConnectionMetaData().getConnection().getEndPoint();
    }

    private static @Nullable Verified verified(EndPoint endPoint) {
        EndPoint.SslSessionData data = endPoint.getSslSessionData();
        SSLSession session = data == null ? null : data.sslSession();
        return session != null && session.getValue(VERIFIED) instanceof Verified verified ? verified : null;
    }
}
