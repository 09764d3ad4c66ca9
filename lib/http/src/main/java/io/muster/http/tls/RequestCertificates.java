package io.muster.http.tls;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.ChainCheck;
import io.muster.common.tls.Pem;
import io.muster.common.tls.SubjectNames;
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
    private static final String HEADER = "Client-Cert";
    private static final String VERIFIED = Verified.class.getName();
    private static final String FORWARDED = VERIFIED + ".forwarded";
    private static final List<HttpHeader> PROXIED =
            List.of(HttpHeader.VIA, HttpHeader.FORWARDED, HttpHeader.X_FORWARDED_FOR);

    /// What a port with a cluster secret knows about a connection's client.
    ///
    /// @param current whether the port still accepts a certificate
    private record Verified(X509Certificate certificate, CertifiedClient client, ChainCheck current) {}

    private RequestCertificates() {}

    /// Notes the client of a finished handshake.
    static void remember(SSLSession session, X509Certificate certificate, ChainCheck current) {
        CertifiedClient.of(certificate)
                .ifPresent(client -> session.putValue(VERIFIED, new Verified(certificate, client, current)));
    }

    /// Whether the other side of this connection has the cluster secret.
    public static boolean holdsSecret(EndPoint endPoint) {
        Verified verified = verified(endPoint);
        return verified != null && verified.client() instanceof CertifiedClient.Holder;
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

    /// The user that the client's certificate names. Other proxies show their own certificate for every client, so it
    /// names nobody.
    public static Optional<String> userName(Request request) {
        HttpFields headers = request.getHeaders();
        if (request.getAttribute(HEADER) instanceof X509Certificate forwarded) {
            boolean oneHop = !headers.contains(HttpHeader.FORWARDED)
                    && PROXIED.stream()
                            .allMatch(name -> headers.getCSV(name, false).size() <= 1);
            return oneHop ? SubjectNames.commonName(forwarded.getSubjectX500Principal()) : Optional.empty();
        }
        return PROXIED.stream().anyMatch(headers::contains)
                ? Optional.empty()
                : ServerTls.commonName(endPoint(request));
    }

    /// For a proxy: names its client in the headers that it forwards, whatever the client has claimed.
    public static void passOn(Request request, HttpFields.Mutable headers) {
        headers.remove(HEADER);
        of(request)
                .ifPresent(certificate ->
                        headers.put(HEADER, ":" + Base64.getEncoder().encodeToString(Pem.der(certificate)) + ":"));
    }

    /// For a member: checks the certificate that a proxy has verified, because the proxy learns of revocations later.
    /// A request without one comes from a plain client, while the cluster adopts the secret.
    public static void admitForwarded(Request request) throws CertificateException {
        Verified verified = verified(endPoint(request));
        String header = verified != null && verified.client() instanceof CertifiedClient.Proxy
                ? request.getHeaders().get(HEADER)
                : null;
        if (verified != null && header != null) {
            X509Certificate forwarded = Pem.certificate(Base64.getMimeDecoder().decode(header));
            // Before the check, so that a concurrent revocation finds it.
            endPoint(request).getSslSessionData().sslSession().putValue(FORWARDED, forwarded);
            verified.current().check(List.of(forwarded));
            request.setAttribute(HEADER, forwarded);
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
