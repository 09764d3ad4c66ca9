package io.muster.api.clients;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.SubjectNames;
import io.muster.http.tls.ClaimedCertificates;
import io.muster.http.tls.ClientAdmission;
import io.muster.http.tls.RequestCertificates;
import io.muster.traffic.Sender;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Finds the [Sender] of a request, without its user. The TLS session keeps what has been read from a certificate.
public final class Senders {
    // An IPv6 address with a zone. Whatever is longer is no address.
    private static final int ADDRESS_CHARS = 64;
    private static final String NAMED = Named.class.getName();
    // Time for a handshake, and for a first request that names a user.
    private static final long UNUSED_MILLIS = 2000;

    /// A verified certificate.
    ///
    /// @param header the gRPC metadata in which a proxy has forwarded it; otherwise empty
    private record Named(String header, List<X509Certificate> chain, String name, Optional<String> commonName) {
        Named(String header, List<X509Certificate> chain) {
            this(
                    header,
                    chain,
                    CertifiedClient.displayName(chain.getFirst()).orElse(""),
                    SubjectNames.commonName(chain.getFirst().getSubjectX500Principal()));
        }
    }

    private Senders() {}

    public static Sender of(Request request) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        HttpFields headers = request.getHeaders();
        String claimed = headers.contains(HttpHeader.X_FORWARDED_FOR)
                ? headers.getValuesList(HttpHeader.X_FORWARDED_FOR).getLast()
                : "";
        boolean proxy = RequestCertificates.isProxy(endPoint);
        Optional<X509Certificate> shown =
                proxy ? RequestCertificates.of(request) : ClientAdmission.certificate(endPoint);
        return of(endPoint, named(endPoint, shown), proxy, claimed, headers.get(ClaimedCertificates.HEADER));
    }

    /// The sender of a gRPC call with this metadata, after the port has admitted the call.
    public static Sender of(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        String claimed = metadata.apply(RequestCertificates.ADDRESS_METADATA);
        boolean proxy = RequestCertificates.isProxy(endPoint);
        return of(
                endPoint,
                proxy ? forwarded(endPoint, metadata) : named(endPoint, ClientAdmission.certificate(endPoint)),
                proxy,
                claimed == null ? "" : claimed,
                metadata.apply(ClaimedCertificates.HEADER));
    }

    /// The CN of the certificate that a proxy has forwarded with a gRPC call, after the port has admitted the call.
    static Optional<String> forwardedCommonName(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        Named named = RequestCertificates.isProxy(endPoint) ? forwarded(endPoint, metadata) : null;
        return named == null ? Optional.empty() : named.commonName();
    }

    /// Whether any proxy has passed the request on.
    public static boolean isForwarded(Sender sender) {
        return !sender.proxy().isEmpty() || !sender.forwardedFor().isEmpty();
    }

    /// Who has opened a connection that has carried no request; empty for a proxy, or if it is too early to tell.
    static Optional<Sender> ofUnused(EndPoint socket) {
        // Not through the end point: Jetty would keep its result from the middle of a handshake.
        if (socket.getConnection() instanceof SslConnection tls) {
            // A slow handshake is no anonymous client. One without a certificate appears with its first request.
            return ClientAdmission.certificate(tls.getSSLEngine().getSession())
                    .filter(shown -> !(CertifiedClient.of(shown).orElse(null) instanceof CertifiedClient.Proxy))
                    .map(shown -> of(socket, new Named("", List.of(shown)), false, "", null))
                    .filter(_ -> socket.isOpen());
        }
        return System.currentTimeMillis() - socket.getCreatedTimeStamp() < UNUSED_MILLIS
                ? Optional.empty()
                : Optional.of(of(socket, null, false, "", null)).filter(_ -> socket.isOpen());
    }

    private static @Nullable Named named(EndPoint endPoint, Optional<X509Certificate> shown) {
        if (shown.isEmpty()) {
            return null;
        }
        SSLSession session = endPoint.getSslSessionData().sslSession();
        return session.getValue(NAMED) instanceof Named known
                        && known.chain.getFirst().equals(shown.get())
                ? known
                : keep(
                        session,
                        new Named(
                                "",
                                RequestCertificates.isProxy(endPoint)
                                        ? List.of(shown.get())
                                        : ClientAdmission.path(endPoint)));
    }

    // The port verifies the certificate of every call, so this only has to decode each new one.
    private static @Nullable Named forwarded(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        String header = metadata.apply(RequestCertificates.METADATA);
        if (header == null || header.isEmpty()) {
            return null;
        }
        SSLSession session = endPoint.getSslSessionData().sslSession();
        if (session.getValue(NAMED) instanceof Named known && known.header.equals(header)) {
            return known;
        }
        try {
            return RequestCertificates.verifyForwarded(endPoint, header)
                    .map(verified -> keep(session, new Named(header, List.of(verified))))
                    .orElse(null);
        } catch (CertificateException _) {
            // It has been revoked since the call was admitted, which closes the connection.
            return null;
        }
    }

    private static Named keep(SSLSession session, Named named) {
        session.putValue(NAMED, named);
        return named;
    }

    private static Sender of(
            EndPoint endPoint, @Nullable Named named, boolean proxy, String hops, @Nullable String claimHeader) {
        String name = named == null ? "" : named.name;
        List<X509Certificate> chain = named == null ? List.of() : named.chain;
        Sender.Claim claim = ClaimedCertificates.of(endPoint, proxy ? null : claimHeader)
                .map(shown -> new Sender.Claim(shown.name(), shown.chain()))
                .orElse(null);
        InetAddress remote = endPoint.getRemoteSocketAddress() instanceof InetSocketAddress inet
                ? inet.getAddress()
                : InetAddress.getLoopbackAddress();
        String lastHop = hops.substring(hops.lastIndexOf(',') + 1).strip();
        String claimed = lastHop.length() <= ADDRESS_CHARS ? lastHop : "";
        return !claimed.isEmpty() && proxy
                ? new Sender("", name, chain, claimed, remote.getHostAddress(), "", null)
                : new Sender("", name, chain, remote.getHostAddress(), "", claimed, claim);
    }
}
