package io.muster.api.clients;

import io.muster.http.server.Exchange;
import io.muster.http.tls.ClientAdmission;
import io.muster.http.tls.RequestCertificates;
import io.muster.http.tls.Uncertified;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Finds the [Caller] of a request, as far as its connection and proxies tell. Its credentials are still unchecked.
public final class CallerLookup {
    private CallerLookup() {}

    /// The caller as the port has identified it. On a route that identifies nobody, it has no user.
    public static Caller of(Exchange exchange) {
        return exchange.caller() instanceof Caller identified ? identified : of(exchange.request());
    }

    /// Empty unless the port has identified the user of a request.
    public static String userOf(Exchange exchange) {
        return exchange.caller() instanceof Caller identified
                ? identified.sender().user()
                : "";
    }

    public static Caller of(Request request) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        return new Caller(
                Senders.of(request),
                endPoint.isSecure() ? RequestCertificates.userName(request).orElse("") : "",
                RequestCertificates.isCertified(endPoint),
                Uncertified.refusal(request),
                Caller.STRANGER);
    }

    /// The caller of a v3 call over HTTP. Behind any proxy, its certificate names no user.
    public static Caller ofGateway(Request request) {
        Caller caller = of(request);
        return RequestCertificates.isForwarded(request) ? caller.withoutCertifiedUser() : caller;
    }

    /// The caller of a gRPC call with this metadata, after the port has admitted the call.
    public static Caller of(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        return new Caller(
                Senders.of(endPoint, metadata),
                certifiedUser(endPoint, metadata).orElse(""),
                RequestCertificates.isCertified(endPoint),
                Uncertified.refusal(endPoint),
                Caller.STRANGER);
    }

    // A proxy shows its own certificate for every client. So does one in front of a proxy that forwards certificates.
    private static Optional<String> certifiedUser(EndPoint endPoint, Function<String, @Nullable String> metadata) {
        String via = metadata.apply("via");
        if (metadata.apply("forwarded") != null || metadata.apply("x-forwarded-for") != null) {
            return Optional.empty();
        }
        if (via == null) {
            return ClientAdmission.commonName(endPoint);
        }
        return via.contains(",") ? Optional.empty() : Senders.forwardedCommonName(endPoint, metadata);
    }
}
