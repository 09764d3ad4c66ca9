package io.muster.fleetd.api;

import io.muster.common.tls.TlsFiles;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/// Who may use the API from elsewhere. Whoever may, can run anything on every machine of the cluster.
///
/// @param open whether everybody may
/// @param token the word that a client shows; empty for none
/// @param tls the server's own certificate, and the authorities whose clients may
public record Access(boolean open, Optional<String> token, Optional<TlsFiles> tls) {
    private static final String SCHEME = "Bearer ";
    private static final String REMEDY = "over TCP this API needs the header \"Authorization: Bearer TOKEN\" with the"
            + " token of api_token_file, or a TLS client certificate signed by api_cafile; api_open=true lets"
            + " everybody in";
    private static final String FOREIGN_PAGE =
            "a web page of another host may not use this API: send the request without the header Origin";

    /// A name could be made to lead here by the page's owner; an address cannot.
    private static final Pattern OWN_PAGE =
            Pattern.compile("https?://(?<host>(?:localhost|[\\d.]+|\\[[\\da-f:.]+])(?::\\d+)?)");

    /// The reason to refuse a request; empty when it is allowed.
    ///
    /// @param fromElsewhere whether it came over TCP
    Optional<String> refusal(Request request, boolean fromElsewhere) {
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        if (origin != null && !isOwn(origin, request)) {
            return Optional.of(FOREIGN_PAGE);
        }
        return !fromElsewhere || open || showsToken(request) || showsCertificate(request)
                ? Optional.empty()
                : Optional.of(REMEDY);
    }

    private static boolean isOwn(String origin, Request request) {
        var page = OWN_PAGE.matcher(origin);
        return page.matches() && page.group("host").equals(request.getHeaders().get(HttpHeader.HOST));
    }

    private boolean showsToken(Request request) {
        String shown = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        return token.isPresent()
                && shown != null
                && shown.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                && MessageDigest.isEqual(
                        bytes(token.get()),
                        bytes(shown.substring(SCHEME.length()).strip()));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    // The handshake has checked it already.
    private static boolean showsCertificate(Request request) {
        EndPoint.SslSessionData session =
                request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
        X509Certificate[] shown = session == null ? null : session.peerCertificates();
        return shown != null && shown.length > 0;
    }
}
