package io.muster.api.clients;

import io.muster.common.secret.CertifiedClient;
import io.muster.http.tls.RequestCertificates;
import io.muster.http.tls.ServerTls;
import io.muster.traffic.Sender;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Finds the [Sender] of a request, without its user.
public final class Senders {
    // An IPv6 address with a zone. Whatever is longer is no address.
    private static final int ADDRESS_CHARS = 64;

    private Senders() {}

    public static Sender of(Request request) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        List<String> hops = request.getHeaders().getValuesList(HttpHeader.X_FORWARDED_FOR);
        String claimed = hops.isEmpty() ? "" : hops.getLast();
        return of(
                endPoint,
                RequestCertificates.isProxy(endPoint)
                        ? RequestCertificates.of(request)
                        : ServerTls.certificate(endPoint),
                claimed);
    }

    /// The sender of a gRPC call with this metadata.
    public static Sender of(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        String claimed = metadata.apply(RequestCertificates.ADDRESS_METADATA);
        return of(
                endPoint,
                RequestCertificates.isProxy(endPoint) ? forwarded(endPoint, metadata) : ServerTls.certificate(endPoint),
                claimed == null ? "" : claimed);
    }

    private static Optional<X509Certificate> forwarded(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        try {
            return RequestCertificates.verifyForwarded(endPoint, metadata.apply(RequestCertificates.METADATA));
        } catch (CertificateException _) {
            // It has been revoked since the call was admitted, which closes the connection.
            return Optional.empty();
        }
    }

    private static Sender of(EndPoint endPoint, Optional<X509Certificate> certificate, String hops) {
        String name = certificate.flatMap(CertifiedClient::displayName).orElse("");
        InetAddress remote = endPoint.getRemoteSocketAddress() instanceof InetSocketAddress inet
                ? inet.getAddress()
                : InetAddress.getLoopbackAddress();
        String lastHop = hops.substring(hops.lastIndexOf(',') + 1).strip();
        String claimed = lastHop.length() <= ADDRESS_CHARS ? lastHop : "";
        return !claimed.isEmpty() && RequestCertificates.isProxy(endPoint)
                ? new Sender("", name, certificate.orElse(null), claimed, remote.getHostAddress(), "")
                : new Sender("", name, certificate.orElse(null), remote.getHostAddress(), "", claimed);
    }
}
