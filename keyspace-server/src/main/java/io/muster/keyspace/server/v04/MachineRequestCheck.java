package io.muster.keyspace.server.v04;

import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/// The check of requests that change the cluster through the peer port. It allows those of machines and
/// administrators of etcd 0.4, as far as the member's [MachineChanges] go. It rejects web pages of any origin.
///
/// @param authenticates whether v2 or v3 authentication is enabled
record MachineRequestCheck(MachineChanges changes, BooleanSupplier authenticates) {
    private static final String JSON = "application/json";

    /// The response that rejects a request; empty when it is allowed.
    Optional<MachineResponse> refusal(Request request, String path) {
        boolean allowed =
                switch (changes) {
                    case NONE -> false;
                    case REQUESTED -> !path.equals(MachineJoinApi.PATH) && !authenticates.getAsBoolean();
                    case ALL -> true;
                };
        if (!allowed) {
            return refused(
                    403,
                    "this port changes members only with --compat 0.4, or under /v2/admin with --peer-addr and without"
                            + " client TLS and authentication; use /v2/members on the client port, or etcdctl member");
        }
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        if (origin != null) {
            return refused(
                    403,
                    "this port rejects web pages, such as those of " + origin + "; send the request without a browser");
        }
        return path.equals(MachineJoinApi.PATH) ? refusalToJoin(request) : Optional.empty();
    }

    /// The response to a request without root's password.
    static MachineResponse unauthorized() {
        return MachineResponse.failed(
                401,
                "access control is on, so this requires the name and password of root; or root adds the machine with"
                        + " /v2/members on the client port");
    }

    // Machines of etcd 0.4 send PUT without a type, Muster's send POST with one. Browsers can also send POST
    // without a type.
    private static Optional<MachineResponse> refusalToJoin(Request request) {
        String method = request.getMethod();
        if (!method.equals("POST") && !method.equals("PUT")) {
            return refused(405, "machines join with POST or PUT");
        }
        String header = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
        String type = header == null ? "" : header.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.equals(JSON) || (type.isEmpty() && method.equals("PUT"))
                ? Optional.empty()
                : refused(415, "Bad Content-Type " + type + ", accept " + JSON);
    }

    private static Optional<MachineResponse> refused(int status, String message) {
        return Optional.of(MachineResponse.failed(status, message));
    }
}
