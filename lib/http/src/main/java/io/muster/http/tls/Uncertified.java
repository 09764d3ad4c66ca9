package io.muster.http.tls;

import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/// Clients without a valid certificate on a port where one is optional. They may use only a part of the port.
public final class Uncertified {
    // It only takes rights away, so it needs no trust in its sender.
    private static final String HEADER = "x-muster-uncertified";

    private Uncertified() {}

    /// The refusal of what needs a certificate; empty if this connection's client may do it.
    public static Optional<String> refusal(EndPoint endPoint) {
        return ClientAdmission.uncertified(endPoint).map(Uncertified::text);
    }

    /// The same for a request, which a proxy may have forwarded.
    public static Optional<String> refusal(Request request) {
        return request.getHeaders().contains(HEADER)
                ? Optional.of(text("the proxy's client has no valid one"))
                : refusal(request.getConnectionMetaData().getConnection().getEndPoint());
    }

    /// For a proxy, which shows its own certificate: marks the forwarded request of such a client.
    public static void passOn(Request request, HttpFields.Mutable headers) {
        if (refusal(request).isPresent()) {
            headers.put(HEADER, "true");
        }
    }

    private static String text(String reason) {
        return "this request needs a client certificate from the server's --trusted-ca-file, but " + reason
                + "; only the v2 keys and status routes need none";
    }
}
